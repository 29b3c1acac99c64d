import './ui/tokens.css';
import './ui/base.css';
import './ui/controls.css';
import './ui/layout.css';
import './ui/theme.js';
import { createRoot } from 'react-dom/client';
import { LoginGate } from './login/login-gate.js';
import { App } from './shell/app.js';

createRoot(document.getElementById('root')!).render(
  <LoginGate>
    <App />
  </LoginGate>,
);
