import { hasErrors, type JsonObject, type Problem } from "../../../base/mod.ts";
import { type Clout, flatten } from "../../../clout/mod.ts";
import { withStorage } from "../../../plan/mod.ts";
import type { GraphSpec } from "../../../store/mod.ts";
import type { ProfileFiles } from "../../services/packages/language.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";
import type { EngineContext } from "../engine_context.ts";
import { withPrivateArtifacts } from "./private_artifacts.ts";

/** What is compiled: a template with its inputs. */
export interface TemplateRequest {
  readonly files: PackageFiles;
  readonly entry: string;
  readonly inputs: JsonObject;
}

/** What a request gives. */
export interface Compiled {
  /** Absent where the template has errors. */
  readonly clout: Clout | undefined;
  /**
   * The same, with the profiles of agents that the graph which is there was made with: compared with that graph, it tells what
   * people have changed. What such a profile has gained since is no change that anybody asked for.
   */
  readonly comparable: Clout | undefined;
  /** Which profiles of agents it was made with. */
  readonly profiles: GraphSpec["profiles"];
  readonly problems: readonly Problem[];
}

/** Compiles a template for a namespace, to take the place of a graph where there is one. */
export async function compileRequest(
  { language, profiles: catalog, substitutes }: EngineContext,
  namespace: string,
  request: TemplateRequest,
  there: GraphSpec | undefined,
): Promise<Compiled> {
  const [known, profiles, stand] = await Promise.all([
    catalog.of(namespace),
    catalog.brought(namespace),
    substitutes.of(namespace, request.files),
  ]);
  const compile = async (profiles: readonly ProfileFiles[]) => {
    const made = await language.compile({ ...request, profiles, substitutes: stand });
    const whole = made.value && !hasErrors(made.problems) &&
      withStorage(withPrivateArtifacts(flatten(made.value), request.files, there?.clout));
    if (!whole) return { problems: made.problems };
    const problems = [...made.problems, ...whole.problems];
    return { clout: hasErrors(problems) ? undefined : whole.value, problems };
  };
  const { clout, problems } = await compile(known);
  const earlier = clout && there && await catalog.asThen(namespace, there.profiles);
  if (!earlier) return { clout, comparable: clout, profiles, problems };
  // A template may use by now what those profiles did not have.
  const comparable = (await compile(earlier)).clout ?? clout;
  return { clout, comparable, profiles, problems };
}
