import { createRoot } from 'react-dom/client';
import { LoginGate } from './login/login-gate.js';

createRoot(document.getElementById('root')!).render(
  <LoginGate>
    <main>
      <h1>Troupe</h1>
    </main>
  </LoginGate>,
);
