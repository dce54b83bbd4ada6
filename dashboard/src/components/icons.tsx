import type { ComponentChildren } from "preact";

function Icon({ size, children }: { size: number; children: ComponentChildren }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" width={size} height={size} aria-hidden="true">
      {children}
    </svg>
  );
}

export function SearchIcon() {
  return (
    <Icon size={15}>
      <circle cx="7" cy="7" r="4.5" />
      <path d="m10.5 10.5 3.5 3.5" />
    </Icon>
  );
}

export function CopyIcon() {
  return (
    <Icon size={14}>
      <rect x="5.5" y="5.5" width="8" height="8" rx="1.5" />
      <path d="M10.5 3.5V3a1 1 0 0 0-1-1h-6A1.5 1.5 0 0 0 2 3.5v6a1 1 0 0 0 1 1h.5" />
    </Icon>
  );
}

export function DoneIcon() {
  return (
    <Icon size={14}>
      <path d="M3 8.5 6.5 12 13 4.5" />
    </Icon>
  );
}

export function FolderIcon() {
  return (
    <Icon size={14}>
      <path d="M2 4h4.5l1.5 1.5h6v7H2z" />
    </Icon>
  );
}

export function NetworkIcon() {
  return (
    <Icon size={14}>
      <path d="M6 2h4v3H6zM2 11h4v3H2zM10 11h4v3h-4zM8 5v3M4 11V8h8v3" />
    </Icon>
  );
}

export function CloseIcon() {
  return (
    <Icon size={14}>
      <path d="m3.5 3.5 9 9m0-9-9 9" />
    </Icon>
  );
}
