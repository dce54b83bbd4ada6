import type { State } from "../api/types.ts";

const shapes = {
  ready: <circle cx="6" cy="6" r="4" />,
  waits: <circle cx="6" cy="6" r="3.75" class="ring" />,
  failed: (
    <>
      <path d="M6 .2 11.8 6 6 11.8 .2 6z" />
      <path d="M6 3.3v3.2M6 8.3v.2" class="in" />
    </>
  ),
  stopped: <path d="M2.5 6h7" class="ring" />,
  moved: <path d="M2 6h7M6.5 3 9.5 6l-3 3" class="ring" />,
};

/**
 * A status icon. Shape and colour each identify the state. Set `isNamed` to false if adjacent text already names the
 * state.
 */
export function StatusIcon({ state, size = 12, isNamed = true }: {
  state: State;
  size?: number;
  isNamed?: boolean;
}) {
  const name = isNamed ? { role: "img", "aria-label": state } as const : { "aria-hidden": true };
  return (
    <svg class={`mark ${state}`} viewBox="0 0 12 12" width={size} height={size} {...name}>
      {shapes[state]}
    </svg>
  );
}
