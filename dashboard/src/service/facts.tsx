import type { ComponentChildren } from "preact";
import type { ConnectionView, InstanceView } from "../api/types.ts";

/** The attributes that are listed first. */
const leadingAttributes = ["unit", "container", "image", "pid"];
/** The attributes that are omitted because the page shows them in another place. */
const hiddenAttributes = new Set([
  "address",
  "host",
  "port",
  "restarts",
  "exitCode",
  "exit_code",
  "podman_image",
]);
const factsMax = 8;

/** Lists an instance's address, its runtime attributes such as unit and pid, and its connections. */
export function InstanceFacts({ instance: { attributes, image, phase }, port = "", dependencies }: {
  instance: InstanceView;
  port: string | undefined;
  dependencies: readonly ConnectionView[];
}) {
  const { address } = attributes;
  const rank = (name: string) =>
    (leadingAttributes.indexOf(name) + 1) || leadingAttributes.length + 1;
  // Hide the pid of an exited process, because another process may have reused the pid.
  const hasExited = phase === "failed" || phase === "stopped";
  const isShown = (name: string) => !hiddenAttributes.has(name) && (name !== "pid" || !hasExited);
  const others = Object.entries(attributes)
    .filter(([name, value]) => isShown(name) && value !== null && typeof value !== "object")
    .toSorted(([a], [b]) => rank(a) - rank(b));
  return (
    <dl class="facts">
      {typeof address === "string" && <Fact name="address">{address}{port}</Fact>}
      {image && <Fact name="image">{image}</Fact>}
      {others.slice(0, factsMax).map(([name, value]) => (
        <Fact key={name} name={name}>{String(value)}</Fact>
      ))}
      {dependencies.map(({ id, target, phase, attributes: { address, port } }) => (
        <Fact key={id} name="uses">
          {target}
          {port !== undefined && ` at ${address}:${port}`}
          {phase !== "ready" && <span class="not">, not ready</span>}
        </Fact>
      ))}
    </dl>
  );
}

function Fact({ name, children }: { name: string; children: ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        <bdi>{children}</bdi>
      </dd>
    </div>
  );
}
