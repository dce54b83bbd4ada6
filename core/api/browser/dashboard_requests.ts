/**
 * The allow-list of requests that the dashboard's pages send. A stolen cookie must not give access to secrets, tokens,
 * contexts, packages or receivers, or deploy a template.
 */
import { fail } from "../../base/mod.ts";
import { type OperationName, operations } from "../operations.ts";
import { pages } from "../server/pages.ts";

const dashboardOperations: readonly OperationName[] = [
  ...[
    "status",
    "board",
    "stories",
    "watchEvents",
    "doctor",
    "services",
    "instances",
    "connections",
  ],
  ...["service", "options", "history", "logs", "follow"],
  ...["usage", "jobs", "runJob", "backups", "certificates"],
  ...["plan", "deploy", "restart", "stop", "start", "rollback", "delete"],
  ...["host", "changeHost", "loseHost", "rehearse"],
] as OperationName[];

const routes: readonly { readonly method: string; readonly pattern: RegExp }[] = [
  ...Object.keys(pages).map((path) => ({ method: "GET", path })),
  ...dashboardOperations.map((name) => operations[name]),
].map(({ method, path }) => {
  const source = path.replaceAll(".", "\\.").replaceAll(/\{\w+\}/g, "[^/]+").replace(
    "/*",
    "(/.*)?",
  );
  return { method, pattern: new RegExp(`^${source}$`) };
});

/** Throws unless a page of the dashboard can have sent the request. */
export function checkDashboardRequest(
  method: string,
  pathname: string,
  body: string | undefined,
): void {
  const routeMethod = method === "HEAD" ? "GET" : method;
  if (!routes.some((each) => each.method === routeMethod && each.pattern.test(pathname))) {
    fail("API_NOT_FOUND", {
      what: `Cannot ${method} "${pathname}": the dashboard has no such page or request`,
      fix: "Use the command line, or call the API with a context",
    });
  }
  if (hasTemplate(body)) {
    fail("API_BAD_REQUEST", {
      what: "Cannot deploy or plan another template from a browser",
      fix: "Use a terminal: khutulun service deploy",
    });
  }
}

function hasTemplate(body: string | undefined): boolean {
  try {
    const request = JSON.parse(body || "{}");
    return [request, request.plan?.request, request.service].some((each) =>
      each?.template !== undefined
    );
  } catch {
    return true; // Fail closed: the agent might parse the body differently.
  }
}
