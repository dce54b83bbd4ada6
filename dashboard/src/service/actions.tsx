import { useContext } from "preact/hooks";
import { AppContext } from "../app_context.ts";
import { ActionButton } from "../components/action_button.tsx";
import { OverflowMenu } from "../components/overflow_menu.tsx";

/** The action buttons of the service page. Each button opens a panel that shows the plan first. */
export function ServiceActions({ isStopped }: { isStopped: boolean }) {
  const { route, setParams, hasButtons } = useContext(AppContext);
  const open = route.query.get("do");
  const act = (action: string, text: string, hotkey?: string) => (
    <ActionButton
      isQuiet={action !== "change"}
      isActive={open === action}
      hotkey={hotkey}
      press={() => setParams({ do: open === action ? undefined : action, one: undefined })}
    >
      {text}
    </ActionButton>
  );
  if (!hasButtons) return null;
  return (
    <div class="actions">
      {act("change", "Change…", "c")}
      {isStopped ? act("start", "Start…") : act("restart", "Restart…")}
      {act("back", "Roll back…")}
      <OverflowMenu>
        {!isStopped && act("stop", "Stop…")}
        {act("delete", "Delete…")}
      </OverflowMenu>
    </div>
  );
}
