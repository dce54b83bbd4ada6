/**
 * Site errors: the host names that a front cannot serve properly although it has loaded its configuration, for example
 * because it rejects their certificates. The front lists them in the file that its variable `SITE_ERRORS_FILE` names,
 * as lines of the form `NAME MESSAGE`.
 */
import { formatSite, type Problem, problem } from "../../../base/mod.ts";
import { FileError, type Files } from "../../../ports/mod.ts";
import type { SitesContext } from "./sites_context.ts";

const fileBytesMax = 1024 * 1024;
const messageLengthMax = 500;
export const siteErrorsMax = 10;

/** Returns the errors of a service's sites in this host's fronts, as `SITE MESSAGE`. Without `sites`, the service is a front, and gets all of its errors. */
export async function localSiteErrors(
  { files, siteWatcher }: SitesContext,
  { service, sites }: { readonly service: string; readonly sites: readonly string[] },
): Promise<string[]> {
  const isOfFront = sites.length === 0;
  const errors = await readSiteErrors(
    files,
    siteWatcher.errorFiles(isOfFront ? service : undefined),
  );
  if (errors.size === 0) return [];
  return siteWatcher.loaded.flat()
    .filter((each) => errors.has(each.name) && (isOfFront || sites.includes(formatSite(each))))
    .slice(0, siteErrorsMax).map((each) => `${formatSite(each)} ${errors.get(each.name)}`);
}

/** Returns one error for each backend that has one in this host's fronts, as `SITE MESSAGE`. */
export async function siteErrorsByBackend(
  { files, siteWatcher }: SitesContext,
): Promise<ReadonlyMap<string, string>> {
  const errors = await readSiteErrors(files, siteWatcher.errorFiles(undefined));
  return new Map(
    siteWatcher.loaded.flat().filter(({ name }) => errors.has(name))
      .map((each) => [each.backend, `${formatSite(each)} ${errors.get(each.name)}`]),
  );
}

/** `line` comes from `localSiteErrors` or `siteErrorsByBackend`. */
export function siteErrorProblem(frontHost: string, line: string): Problem {
  const [site, ...words] = line.split(" ");
  return problem("AGENT_SITE_UNREACHABLE", {
    what: `The site ${site} does not work`,
    why: `The front on host "${frontHost}" reports: ${words.join(" ")}`,
    fix: "Correct the site's settings, or replace the secret that has its certificate",
  });
}

/** Returns the messages by host name. The front's program owns the files, so links and pipes are not read. */
async function readSiteErrors(
  files: Files,
  paths: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const errors = new Map<string, string>();
  for (const path of paths) {
    try {
      if ((await files.stat(path))?.kind !== "file") continue;
      const text = new TextDecoder().decode(await files.readPart(path, 0, fileBytesMax));
      for (const [, name, message] of text.matchAll(/^(\S+) (.+)$/gm)) {
        errors.set(name, message.slice(0, messageLengthMax));
      }
    } catch (error) {
      // The front has just stopped.
      if (!(error instanceof FileError && error.code === "ENOENT")) throw error;
    }
  }
  return errors;
}
