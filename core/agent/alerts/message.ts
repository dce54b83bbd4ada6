import { visibleLine } from "../../base/mod.ts";
import type { NewsSpec, OutboxSpec } from "../../store/mod.ts";

/** What a receiver gets. */
export interface Message {
  readonly cluster: string;
  /** One line. */
  readonly subject: string;
  readonly text: string;
  readonly news: readonly NewsSpec[];
}

/** Of so many news all is told, of further ones the title. */
const detailedMax = 20;

const words = { begun: "New", lasts: "Still", ended: "Resolved" } as const;

/** Returns one message for all that an outbox has. */
export function messageOf(
  { news, dropped }: Pick<OutboxSpec, "news" | "dropped">,
  { cluster, host }: { readonly cluster: string; readonly host: string },
): Message {
  const parts = news.map(({ kind, title, at, lines }, index) =>
    [`${words[kind]}: ${title} (${at})`, ...index < detailedMax ? lines : []].join("\n  ")
  );
  const more = dropped ? [`Before these there were ${dropped} more: see khutulun event list`] : [];
  const text = [...more, ...parts, `Sent by host ${host}. See: khutulun cluster status`];
  const subject = visibleLine(`[${cluster}] ${subjectOf(news)}`);
  return { cluster, subject, text: `${text.join("\n\n")}\n`, news };
}

/** Names the first cause that has not ended by the last news. */
function subjectOf(news: readonly NewsSpec[]): string {
  const last = [...new Map(news.map((each) => [each.cause, each])).values()];
  const { kind, title } = last.find((each) => each.kind !== "ended") ?? last[0];
  const more = last.length > 1 ? `, and ${last.length - 1} more` : "";
  return `${kind === "begun" ? "" : `${words[kind]}: `}${title}${more}`;
}
