import type { ComponentProps, ReactElement, ReactNode } from 'react';
import { Link } from 'wouter';
import { Icon, type IconName } from './icon.js';
import { Tooltip } from './tooltip.js';

export interface ButtonLook {
  readonly variant?: 'default' | 'primary' | 'danger' | 'ghost';
  readonly size?: 'small' | 'medium';
  readonly icon?: IconName;
}

export interface ButtonProps extends ButtonLook, ComponentProps<'button'> {
  /** Disables the button. It stays focusable, so that everybody can read the reason. */
  readonly disabledReason?: string;
  readonly busy?: boolean;
  readonly tooltip?: ReactNode;
}

export function Button(props: ButtonProps): ReactElement {
  const { variant, size, icon, disabledReason, busy, tooltip, className = '', children, onClick, ...rest } = props;
  const blocked = Boolean(disabledReason) || busy;
  const shownIcon = busy ? 'spinner' : icon;
  return (
    <Tooltip content={disabledReason || tooltip}>
      <button
        type="button"
        className={`button ${className}`}
        data-variant={variant}
        data-size={size}
        aria-disabled={blocked || undefined}
        aria-description={disabledReason || undefined}
        onClick={blocked ? (event) => event.preventDefault() : onClick}
        {...rest}
      >
        {shownIcon && <Icon name={shownIcon} size={size === 'small' ? 14 : 15} />}
        {children}
      </button>
    </Tooltip>
  );
}

export function IconButton({ label, ...rest }: ButtonProps & { icon: IconName; label: string }): ReactElement {
  return <Button variant="ghost" className="button-square" aria-label={label} tooltip={label} {...rest} />;
}

export function LinkButton({
  href,
  variant,
  size,
  icon,
  children,
}: ButtonLook & { href: string; children: ReactNode }): ReactElement {
  return (
    <Link href={href} className="button" data-variant={variant} data-size={size}>
      {icon && <Icon name={icon} size={size === 'small' ? 14 : 15} />}
      {children}
    </Link>
  );
}
