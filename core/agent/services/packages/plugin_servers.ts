import { didYouMean, fail, formatServiceRef, message, suggest } from "../../../base/mod.ts";
import { isDirectoryNode } from "../../../plan/mod.ts";
import type { Manifest } from "../../../plugin/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { instancesOf } from "../state/service_state.ts";

type Server = NonNullable<Manifest["servedBy"]>;

/** The server's socket, in the first directory of its node. */
const socketName = "plugin.sock";

/** Locates the local programs that serve plugins. */
export class PluginServers {
  constructor(private readonly context: Pick<AgentContext, "store" | "files" | "host">) {}

  /** Returns the path of a plugin's socket. Fails if other users could have created the socket. */
  async socketOf({ ref, node }: Server): Promise<string> {
    const { files, host, store } = this.context;
    const service = formatServiceRef(ref);
    const graph = await store.graph(ref).listed();
    const vertexes = graph?.spec.clout.vertexes;
    const here = instancesOf(graph).filter((each) => each.host === host && each.want === "running");
    const server = here.map(({ vertex }) => vertexes!.get(vertex)).find((it) => it?.name === node);
    const used = server?.edges.find(({ name }) => name === "directory")?.target;
    const id = here.find(({ vertex }) => vertex === used)?.id;
    const observed = id === undefined ? undefined : await store.observed(ref, host).read();
    const path = observed?.items.find((each) => each.id === id)?.attributes.path;
    if (typeof path !== "string") {
      const why = `"${node}" of service "${service}", which serves it, does not run on this host`;
      fail("PLUGIN_AWAY", { what: "", why, fix: message("See: ", suggest(`why ${service}`)) });
    }
    if (((await files.stat(path))?.mode ?? 0) & 0o022) {
      fail("PLUGIN_PERMISSION", {
        what: "",
        why: `Other users may write to "${path}", and so could impersonate the plugin`,
        fix: `Give that Directory of service "${service}" the mode "0700"`,
      });
    }
    return `${path}/${socketName}`;
  }

  /** Rejects a plugin whose server could never be called, or could deadlock with another served plugin. */
  async check(
    name: string,
    { ref, node }: Server,
    manifestOf: (plugin: string, digest: string) => Promise<Manifest>,
  ): Promise<void> {
    const refuse = (why: string, fix: string): never =>
      fail("PLUGIN_MANIFEST", { what: `Cannot register plugin "${name}"`, why, fix });
    const service = formatServiceRef(ref);
    const graph = await this.context.store.graph(ref).listed() ??
      refuse(
        `Service "${service}", which serves the plugin, does not exist`,
        "Deploy that service first",
      );
    const { vertexes } = graph.spec.clout;
    const all = [...vertexes.values()];
    const server = all.find((each) => each.name === node) ?? refuse(
      `Service "${service}" has no node "${node}"`,
      didYouMean(node, all.map((each) => each.name)) ?? 'Correct "served_by" in its manifest',
    );
    const used = vertexes.get(server.edges.find(({ name }) => name === "directory")?.target ?? "");
    if (used === undefined || !isDirectoryNode(used)) {
      refuse(
        `"${node}" has no Directory for its socket`,
        `Add a Directory, and make the program listen on ${socketName} there`,
      );
    }
    for (const { plugin, pluginDigest } of instancesOf(graph)) {
      if (plugin !== name && (await manifestOf(plugin, pluginDigest)).servedBy === undefined) {
        continue;
      }
      refuse(
        `Service "${service}" needs plugin "${plugin}" itself, which could cause a deadlock`,
        "Use only built-in node types in the service that runs this plugin",
      );
    }
  }
}
