import { formatServiceRef, type JsonObject, type ServiceRef } from "../../../../base/mod.ts";
import type { GenerationCause } from "../../../runtime/context/events.ts";
import { numberIn, textIn } from "./summary_draft.ts";

type Action = GenerationCause["action"];

/** The title of a change while the change is in progress, and after it has finished. */
export interface ChangeTitles {
  readonly inProgress: string;
  readonly finished: string;
}

/** Actions that continue the previous change instead of starting a new summary. */
export const continuingActions: ReadonlySet<string> = new Set<Action>([
  "finish-update",
  "finish-move",
  "cancel-move",
  "start-after-export",
  "start-after-restore",
]);

export function changeTitles(ref: ServiceRef, data: JsonObject, isNew: boolean): ChangeTitles {
  const service = formatServiceRef(ref);
  const both = (text: string) => ({ inProgress: text, finished: text });
  switch (data.action as Action) {
    case "deploy":
      return both(`${service} was ${isNew ? "deployed" : "changed"}`);
    case "continue-update":
      return both(`The held update of ${service} was continued`);
    case "finish-update":
      return both(`${service} was changed`);
    case "delete":
      return { inProgress: `${service} is being deleted`, finished: `${service} was deleted` };
    case "restart":
      return { inProgress: `${service} is restarting`, finished: `${service} was restarted` };
    case "stop":
      return both(`${service} was stopped`);
    case "start":
      return both(`${service} was started`);
    case "stop-for-export":
    case "start-after-export":
      return both(`Data of ${service} was read for a backup or export`);
    case "propose": {
      const inputs = Array.isArray(data.inputs) ? data.inputs.map((each) => `"${each}"`) : [];
      return both(
        `${textIn(data, "by") ?? "A program"} changed ${inputs.join(", ")} of ${service}`,
      );
    }
    case "restore-data":
    case "start-after-restore":
      return both(`Data of ${service} was restored`);
    case "roll-back": {
      const to = numberIn(data, "to");
      return both(
        `${service} was rolled back to ${
          to === undefined ? "the previous version" : `request ${to}`
        }`,
      );
    }
    case "move":
    case "finish-move":
    case "cancel-move": {
      const item = `${textIn(data, "instance") ?? "An instance"} of ${service}`;
      const to = textIn(data, "to");
      const where = to === undefined ? "" : ` to ${to}`;
      return { inProgress: `${item} is moving${where}`, finished: `${item} moved${where}` };
    }
    default:
      return both(`${service} was rescheduled`);
  }
}
