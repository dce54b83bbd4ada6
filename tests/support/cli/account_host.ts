/** A simulated host with the service "db", which offers accounts, and helpers for its clients. */
import { accountServer } from "../fixtures/account_server.ts";
import { ComposeHost } from "./compose_host.ts";

/** The password is "first-sesame", and the file "second" has another one. A container with the image "broken" exits. */
export function withAccountServer(
  test: (cli: ComposeHost) => Promise<void>,
  isCrashing: () => boolean = () => false,
  surroundings?: Parameters<typeof ComposeHost.with>[2],
): Promise<void> {
  return ComposeHost.with(
    async (cli) => {
      Object.assign(cli.files, {
        "db.yaml": accountServer,
        first: "first-sesame",
        second: "second-sesame",
      });
      await cli.succeed("secret set pw --file first");
      await cli.succeed("service deploy db db.yaml");
      await test(cli);
    },
    (argv) =>
      isCrashing() || argv.join(" ").includes("broken") ? { exitsAfterMs: 100, exitCode: 1 } : {},
    surroundings,
  );
}

interface ClientOptions {
  /** `SERVICE/ACCOUNT`, or `null` for a version without an account. */
  readonly account?: string | null;
  readonly image?: string;
  readonly token?: string;
}

/** Writes the compose file of a client with two replicas, and returns the command that deploys the file. */
export function clientDeploy(
  cli: ComposeHost,
  service: string,
  { account = "db/shop", image = "web:1", token }: ClientOptions = {},
): string {
  const web = {
    image: `example.org/${image}`,
    restart: "always",
    deploy: { replicas: 2 },
    ...(token && { environment: { API_TOKEN: "${API_TOKEN}" } }),
    ...(account && { "x-khutulun": { connect: { URL: account } } }),
  };
  cli.files["compose.yaml"] = JSON.stringify({ services: { web } });
  return `service deploy ${service} compose.yaml${token ? ` -i API_TOKEN=${token}` : ""}`;
}

/** Makes the first graph of "db" unreadable. */
export function damageServer(disk: ComposeHost["host"]["machine"]["disk"], state = "/state"): void {
  const path = `${state}/namespaces/default/service/db/clout.1`;
  disk.remove(path);
  disk.writeNew(path, new TextEncoder().encode("damaged"), 0o644);
}
