/** The reference of API routes, made from the operation table and the OpenAPI document. */
import type { Access, Scope } from "../../../core/agent/mod.ts";
import { operations, type OperationShape } from "../../../core/api/mod.ts";
import { openApi } from "../../../core/api/server/mod.ts";
import { type Block, heading, type Page, paragraphs } from "./page.ts";

/** The parts of a JSON Schema that name the fields of an object. */
interface Schema {
  readonly $ref?: string;
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly required?: readonly string[];
}

/** The parts of the OpenAPI document that the page uses. */
interface OpenApi {
  readonly paths: Record<
    string,
    Record<string, {
      readonly "x-access": Access;
      readonly parameters: readonly { name: string; in: string; required: boolean }[];
      readonly requestBody?: { content: { "application/json": { schema: Schema } } };
    }>
  >;
  readonly components: { readonly schemas: Record<string, Schema> };
}

const roleTexts: Readonly<Record<Access["role"], string>> = {
  anyone: "anyone, without a client certificate",
  metrics: "every role",
  viewer: "`viewer`, `operator`, `deployer`, `reader` and `admin`",
  operator: "`operator`, `deployer` and `admin`",
  reader: "`reader`, `admin`, and `deployer` in a confined namespace",
  deployer: "`admin`, and `deployer` in a confined namespace",
  admin: "`admin`",
  host: "only the agents of other hosts",
};

const scopeTexts: Readonly<Record<Scope, string>> = {
  namespace: "A context with namespaces must name one of its namespaces in the path.",
  list: "For a context with namespaces, the route lists only those namespaces.",
  filtered: "For a context with namespaces, the route covers only those namespaces.",
  shared: "The route is also open to a context with namespaces.",
  cluster: "The route is refused to a context with namespaces.",
};

const responseTexts: Readonly<Record<OperationShape["kind"], string>> = {
  answer: "JSON",
  text: "plain text",
  events: "server-sent events",
  duplex: "a WebSocket",
};

export function apiRoutesPage(): Page {
  const document = openApi("") as unknown as OpenApi;
  const all: OperationShape[] = Object.values(operations);
  const byResource = Map.groupBy(
    all,
    ({ method, path }) =>
      document.paths[path][method.toLowerCase()]["x-access"].role === "host"
        ? "Routes between agents"
        : /^(?:\/v1)?\/[^/]+/.exec(path)![0],
  );
  return {
    path: "api",
    title: "API routes",
    blocks: [
      ...paragraphs(
        "The agent serves HTTP on the Unix socket `/run/khutulun/api/agent.sock`, and over mutual " +
          "TLS for remote contexts. `GET /v1/openapi.json` returns the complete schemas of all " +
          "requests and responses.",
      ),
      ...[...byResource.keys()].sort().flatMap((resource) => [
        heading(resource),
        ...byResource.get(resource)!.flatMap((each) => routeBlocks(each, document)),
      ]),
    ],
  };
}

function routeBlocks(shape: OperationShape, { paths, components }: OpenApi): Block[] {
  const { method, path, summary, kind } = shape;
  const { parameters, requestBody, "x-access": access } = paths[path][method.toLowerCase()];
  const schema = requestBody?.content["application/json"].schema;
  const body = schema?.$ref ? components.schemas[schema.$ref.split("/").at(-1)!] : schema;
  const query = parameters.filter((each) => each.in === "query");
  const fields = Object.keys(body?.properties ?? {})
    .map((name) => ({ name, required: body?.required?.includes(name) ?? false }));
  return [
    heading(`${method} ${path}`, 3),
    ...paragraphs(
      `${summary}.`,
      `Access: ${roleTexts[access.role]}. Response: ${responseTexts[kind]}.`,
      access.scope && scopeTexts[access.scope],
      formatFields("Query parameters", query),
      formatFields("Body fields", fields),
    ),
  ];
}

function formatFields(
  title: string,
  fields: readonly { readonly name: string; readonly required: boolean }[],
): string | undefined {
  const names = fields.map(({ name, required }) => `\`${name}\`${required ? " (required)" : ""}`);
  return names.length === 0 ? undefined : `${title}: ${names.join(", ")}.`;
}
