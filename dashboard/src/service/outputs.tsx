import type { ServiceDetail } from "../api/types.ts";
import { linkOf, linkText } from "../format/links.ts";

/** Shows a service's outputs. HTTP and HTTPS URLs become links. */
export function Outputs({ service: { outputs, waitingOutputs = {} } }: { service: ServiceDetail }) {
  return (
    <>
      {Object.entries(outputs).map(([name, value]) => {
        if (value === null || name in waitingOutputs) return null;
        const link = linkOf(value);
        if (link) {
          return (
            <a key={name} href={link} rel="noreferrer" target="_blank" title={name}>
              {linkText(link)}
            </a>
          );
        }
        const text = typeof value === "string" ? value : JSON.stringify(value);
        return <span key={name} dir="auto" class="output" title={text}>{name}: {text}</span>;
      })}
      {Object.entries(waitingOutputs).map(([name, why]) => (
        <span key={name} class="output" title={why}>{name}: pending</span>
      ))}
    </>
  );
}
