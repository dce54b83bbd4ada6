import { useContext } from "preact/hooks";
import { AppContext } from "../app_context.ts";
import { ActionButton } from "../components/action_button.tsx";
import { OverflowMenu } from "../components/overflow_menu.tsx";

/** The action buttons of the service page. Each button opens a panel that shows the plan first. */
export function ServiceActions({ isStopped }: { isStopped: boolean }) {
  const { route, setParams, offers } = useContext(AppContext);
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
  if (!offers("operator")) return null;
  const mayDeploy = offers("deployer", route.ref?.namespace);
  return (
    <div class="actions">
      {mayDeploy && act("change", "Change…", "c")}
      {isStopped ? act("start", "Start…") : act("restart", "Restart…")}
      {mayDeploy && act("back", "Roll back…")}
      {(mayDeploy || !isStopped) && (
        <OverflowMenu>
          {!isStopped && act("stop", "Stop…")}
          {mayDeploy && act("delete", "Delete…")}
        </OverflowMenu>
      )}
    </div>
  );
}
