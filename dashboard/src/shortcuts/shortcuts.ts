/**
 * The keyboard shortcuts. No shortcut changes the cluster: `c` only opens a panel, whose apply button has no shortcut.
 */
export const shortcuts: readonly (readonly [key: string, does: string])[] = [
  ["/", "Search by name, port, address or PID"],
  ["h", "Go to the home page"],
  ["j", "Next item"],
  ["k", "Previous item"],
  ["Enter", "Open the item"],
  ["c", "Change this service"],
  ["l", "Open the logs"],
  ["Escape", "Close or go back"],
  ["?", "Show keyboard shortcuts"],
];

export interface KeyActions {
  find(): void;
  home(): void;
  help(): void;
}

const storageKey = "khutulun-keys";

/**
 * Shortcuts can be disabled, because users of speech input would trigger single-letter shortcuts by accident. `?`
 * always works.
 */
export function areShortcutsEnabled(): boolean {
  return localStorage.getItem(storageKey) !== "off";
}

export function setShortcutsEnabled(isOn: boolean): void {
  localStorage.setItem(storageKey, isOn ? "on" : "off");
}

/**
 * Handles a keyboard shortcut. A button declares its shortcut in `data-hotkey`, so the shortcut works only while the
 * button is shown. `j` and `k` move the focus between elements with `data-stop`.
 */
export function handleShortcut(event: KeyboardEvent, actions: KeyActions): void {
  const { key } = event;
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (document.querySelector("dialog[open]")) return;
  if (key !== "Escape" && (isTyping(event) || !areShortcutsEnabled() && key !== "?")) return;
  if (key === "/") actions.find();
  else if (key === "?") actions.help();
  else if (key === "h") actions.home();
  else if (key === "j" || key === "k") moveFocus(key === "j" ? 1 : -1);
  else {
    const button = [...document.querySelectorAll<HTMLElement>("[data-hotkey]")]
      .findLast((each) => each.dataset.hotkey === key);
    if (button) button.click();
    else if (key === "Escape" && location.pathname !== "/") actions.home();
    else return;
  }
  event.preventDefault();
}

/** Whether the key was pressed in a form field. */
function isTyping({ target }: KeyboardEvent): boolean {
  return target instanceof Element && target.matches("input, textarea, select");
}

function moveFocus(by: 1 | -1): void {
  const stops = [...document.querySelectorAll<HTMLElement>("[data-stop]")];
  const at = stops.indexOf(document.activeElement as HTMLElement);
  const next = at < 0 && by < 0 ? stops.length - 1 : at + by;
  stops[(next + stops.length) % stops.length]?.focus();
}
