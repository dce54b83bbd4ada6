import { useEffect, useRef, useState } from "preact/hooks";
import { areShortcutsEnabled, setShortcutsEnabled, shortcuts } from "./shortcuts.ts";

/** The dialog that lists the keyboard shortcuts and lets the user disable them. */
export function ShortcutsDialog({ close }: { close(): void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isOn, setOn] = useState(areShortcutsEnabled);
  useEffect(() => dialog.current!.showModal(), []);
  return (
    <dialog
      ref={dialog}
      aria-label="Keyboard shortcuts"
      onClose={close}
      onClick={({ target }) => target === dialog.current && dialog.current!.close()}
    >
      <h2>Keyboard shortcuts</h2>
      <dl class="keys">
        {shortcuts.map(([key, description]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{description}</dd>
          </div>
        ))}
      </dl>
      <label>
        <input
          type="checkbox"
          checked={isOn}
          onChange={({ currentTarget }) => {
            setShortcutsEnabled(currentTarget.checked);
            setOn(currentTarget.checked);
          }}
        />
        Enable shortcuts in this browser
      </label>
      <button type="button" class="button" onClick={() => dialog.current!.close()}>Close</button>
    </dialog>
  );
}
