/** Converts a service's `secrets` and `configs`, which Compose mounts as files. */
import { suggest } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { secretLabel, type TemplatePath } from "../draft/mod.ts";
import { noteSecretValue, secretBytesMax } from "./environment.ts";
import { dataFolder, hostPath, mountHostFile, writtenPath } from "./host_paths.ts";
import { isDefault } from "./load/mod.ts";
import type { KeyImport, KeyImports, ServiceImport } from "./service_import.ts";
import { mountInlineFile, mountSecretFile, shipFile } from "./shipped_files.ts";
import { get, ignore, isTrue, itemsOf, peek, textOf } from "./tree.ts";

/** One entry of a service's `secrets` or `configs`. */
interface Grant {
  readonly item: YamlNode;
  readonly name: string;
  readonly target: string;
  /** The top-level definition. */
  readonly definition: YamlNode | undefined;
}

export const grantedFileKeys: KeyImports = {
  secrets: grants("secrets", "/run/secrets", mountSecret),
  configs: grants("configs", "", mountConfig),
};

function grants(
  section: string,
  folder: string,
  mount: (service: ServiceImport, grant: Grant) => Promise<TemplatePath>,
): KeyImport {
  return async (service, value) => {
    const places: TemplatePath[] = [];
    for (const item of itemsOf(value)) {
      const name = textOf(get(item, "source"));
      if (name === undefined) continue;
      const path = textOf(get(item, "target")) || name;
      const target = path.startsWith("/") ? path : `${folder}/${path}`;
      const definition = get(service.context.root, section, name);
      // The name and the labels identify the object in Docker, and have no effect on the container.
      for (const key of ["name", "labels"]) ignore(get(definition, key));
      const place = await mount(service, { item, name, target, definition });
      for (const key of ["uid", "gid", "mode"]) {
        const option = get(item, key);
        if (!option || isDefault(option)) continue;
        const what =
          "is not applied: root owns the file, and all users in the container can read it";
        service.addNote("differs", option, what, { place, item: `${key} of ${target}` });
      }
      service.context.draft.recordOrigin(item, place);
      places.push(place);
    }
    return places[0];
  };
}

function mountSecret(service: ServiceImport, { item, name, target }: Grant): Promise<TemplatePath> {
  return useSecret(
    service,
    { name, at: get(item, "source")! },
    (secret) => mountSecretFile(service, target, secret),
    () => mountInlineFile(service, target, ""),
  );
}

/** Converts a top-level secret. `use` puts the name of the cluster's secret into the template. */
export async function useSecret(
  service: ServiceImport,
  { name, at: reference }: { readonly name: string; readonly at: YamlNode },
  use: (secret: string) => TemplatePath,
  useEmpty?: () => TemplatePath,
): Promise<TemplatePath> {
  const { secrets, files, inputs, root } = service.context;
  const definition = get(root, "secrets", name);
  for (const key of ["name", "labels"]) ignore(get(definition, key));
  const [file, variable] = [get(definition, "file"), textOf(get(definition, "environment"))];
  const path = textOf(file);
  const isExternal = isTrue(get(definition, "external"));
  if (variable !== undefined) inputs.exclude(variable);
  ignore(get(definition, "content"));
  const given = secrets.useFor(name, ...variable ? [variable] : []);
  if (given) return use(given.secret);
  if (isExternal || (path ?? variable) === undefined) {
    const secret = secretLabel(peek(isExternal ? get(definition, "name") : undefined) ?? name);
    const place = use(secret || "secret");
    const more = { place, key: "secrets.external", fix: suggest(`secret set ${secret}`) };
    service.addNote("decide", reference, `secret "${secret}" must exist`, more);
    return place;
  }
  const value = path !== undefined ? await files.read(path) : peek(get(definition, "content"));
  const at = file ?? get(definition, "environment")!;
  if (value?.length === 0 && useEmpty) return useEmpty();
  const secret = secrets.store(name, ["secret", name], value);
  const place = use(secret);
  if (value === undefined) {
    const source = file ? `the file ${writtenPath(file)}` : `the variable ${variable}`;
    const what = `secret "${secret}" has no value, because ${source} is missing`;
    service.addNote("decide", at, what, { place, fix: suggest(`secret set ${secret}`) });
  } else if (value.length > secretBytesMax) {
    service.addNote("lost", at, `secret "${name}" exceeds the size limit of a secret`, { place });
  } else noteSecretValue(service, at, place, secret, variable ?? { file: service.shown(path!) });
  return place;
}

async function mountConfig(service: ServiceImport, grant: Grant): Promise<TemplatePath> {
  const { item, name, target, definition } = grant;
  const { secrets, passwords, files } = service.context;
  const [file, content] = [get(definition, "file"), get(definition, "content")];
  // The loader has copied the variable's value to `content`.
  ignore(get(definition, "environment"));
  const text = peek(content);
  if (content && text !== undefined) {
    if (passwords.suspectedUsesIn(content).length === 0) {
      return mountInlineFile(service, target, textOf(content)!);
    }
    ignore(content);
    const secret = secrets.store(name, ["config", name], text);
    const place = mountSecretFile(service, target, secret);
    noteSecretValue(service, content, place, secret, `config "${name}"`);
    return place;
  }
  const path = textOf(file);
  if (file && path !== undefined && await files.kind(path) === "file") {
    return await shipFile(service, file, path, target);
  }
  const isExternal = isTrue(get(definition, "external"));
  const there = file && path !== undefined
    ? hostPath(service.context, file)
    : `/srv/${dataFolder(service.context)}/${name}`;
  const place = mountHostFile(service, there, target);
  const reason = isExternal ? "external" : "not available as a file";
  const what = `config "${name}" is ${reason}: the container mounts ${there} from its host`;
  service.addNote("decide", get(item, "source")!, what, {
    place,
    fix: "Create that file on the host",
  });
  return place;
}
