import type { JSX } from "preact";
import type { ServiceDetail } from "../api/types.ts";
import { StatusIcon } from "../components/status_icon.tsx";
import { sentence } from "../format/text.ts";
import { Fix } from "../home/cause_card.tsx";

/** Shows a card for each cause of a service. The graph and the sidebar already show failed and lost instances. */
export function ServiceCauses({ causes = [] }: Pick<ServiceDetail, "causes">): JSX.Element {
  const shown = causes.filter(({ kind }) => kind !== "instances" && kind !== "host");
  return (
    <>
      {shown.map(({ fix, id, isWarning, title, why }) => (
        <section key={id} class={`cause ${isWarning ? "warning" : ""}`} aria-label={title}>
          <StatusIcon state="failed" size={20} isNamed={false} />
          <div>
            <h2>{title}</h2>
            {why && <p dir="auto">{sentence(why)}</p>}
            {fix && <Fix text={fix} />}
          </div>
        </section>
      ))}
    </>
  );
}
