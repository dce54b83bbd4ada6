import {
  defaultNamespace,
  fail,
  formatBytes,
  isEnvFile,
  joinPath,
  parentOf,
  privateFilesName,
  shellQuote,
} from "../../../base/mod.ts";
import { inputFilesOf, readInputs, type SourcedRequest } from "../../client/deploy_request.ts";
import { isCompose } from "../../compose/find_compose.ts";
import { composeRequest } from "../../compose/upload_compose.ts";
import type { CliEnvironment, Scratch } from "../../environment.ts";
import { absolutePath } from "../../files/import_access.ts";
import { packName, readAll } from "../../files/pack_upload.ts";
import { chunkPath, type PackManifest, secretsName } from "../../files/packed_template.ts";
import { type SourceUpload, uploadTemplate } from "../../files/upload.ts";
import { uploadedFile, writeFile } from "../../files/uploaded_content.ts";
import { awaitWrite } from "../../files/user_files.ts";
import { addImages } from "../../images/add_images.ts";
import { type ComposeFlags, rejectComposeFlags } from "../../parser/compose_flags.ts";
import type { InputFlags } from "../../parser/flags.ts";
import { reviewCompose } from "../service/plan.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type PackFlags = InputFlags & ComposeFlags & {
  readonly to: string;
  readonly name?: string;
  readonly platform?: string;
  readonly withSecrets?: boolean;
};

export async function packTemplate(
  env: CliEnvironment,
  flags: PackFlags,
  template: string,
): Promise<void> {
  const { to, platform, withSecrets } = flags;
  await checkTarget(env, to);
  const request = await requestOf(env, flags, template);
  await reviewCompose(env, request);
  const { ref: { service }, body: { inputs = {}, secrets = request.source.secrets } } = request;
  const privatePaths = await privateFilesOf(request.source);
  if (privatePaths.length > 0 && !withSecrets) {
    fail("CLI_FILE", {
      what: `Cannot pack files that may contain passwords: ${privatePaths.join(", ")}`,
      why: "They are env files, or only their owner can read them",
      fix: "Use secrets instead, or add --with-secrets to write the files in clear text",
    });
  }
  const source = await addImages(env, request.source, { service, inputs, platform, secrets });
  const written = { privatePaths, secrets: withSecrets ? secrets : undefined };
  const target = absolutePath(env, to);
  const sizeBytes = await awaitWrite(
    to,
    env.withScratch(parentOf(target) || "/", async (scratch) => {
      const sizeBytes = await writePack(scratch, source, written);
      scratch.publish("pack", target);
      return sizeBytes;
    }),
  );

  const name = request.compose || flags.name ? service : "NAME";
  const names = Object.keys(secrets ?? {});
  env.stdout.write([
    `Packed ${template} into ${to} (${formatBytes(sizeBytes)})`,
    ...withSecrets && names.length + privatePaths.length > 0
      ? [`It has these secrets in clear text: ${[...names, ...privatePaths].join(", ")}`]
      : names.length > 0
      ? [
        "It has no secrets. Pack it again with --with-secrets, or set them in the cluster first:",
        ...names.map((each) => `  khutulun ${withScope(env, `secret set ${each}`)}`),
      ]
      : [],
    ...Object.keys(inputs).length > 0 ? ["It has no inputs. Give them again when you deploy."] : [],
    `To deploy it: khutulun ${
      withScope(env, `service deploy ${name} ${shellQuote(to.includes("/") ? to : `./${to}`)}`)
    }`,
    "",
  ].join("\n"));
}

async function requestOf(
  env: CliEnvironment,
  flags: PackFlags,
  template: string,
): Promise<SourcedRequest & { readonly source: SourceUpload }> {
  const inputs = await readInputs(env, flags);
  const ref = { namespace: defaultNamespace, service: flags.name };
  const inputFiles = inputFilesOf(flags);
  if (await isCompose(env, template)) {
    return await composeRequest(env, ref, template, { ...flags, variables: inputs, inputFiles });
  }
  const source = await uploadTemplate(env, template, inputFiles);
  rejectComposeFlags(flags, template);
  const service = flags.name ?? absolutePath(env, flags.to).split("/").at(-1)!;
  return { ref: { ...ref, service }, body: { inputs }, source };
}

/** Only an empty folder or an earlier pack may be replaced. */
async function checkTarget(env: CliEnvironment, to: string): Promise<void> {
  const kind = (await env.files.stat(to))?.kind;
  if (kind === undefined) return;
  const names = kind === "directory" ? await env.files.list(to) : undefined;
  const own = [packName, secretsName, "chunks", "template"];
  const isPack = names?.includes(packName) && names.every((name) => own.includes(name));
  const isAround = `${env.directory()}/`.startsWith(joinPath(absolutePath(env, to), ""));
  if ((names?.length === 0 || isPack) && !isAround) return;
  fail("CLI_FILE", {
    what: `Cannot pack into "${to}"`,
    why: isAround ? "It contains the working directory" : "It exists, and is not a packed template",
    fix: "Name a new folder",
  });
}

async function privateFilesOf(source: SourceUpload): Promise<string[]> {
  const { files } = source.upload;
  const list = privateFilesName in files
    ? new TextDecoder().decode(await readAll(uploadedFile(source, privateFilesName))).split("\n")
    : [];
  return Object.keys(files).filter((path) => isEnvFile(path) || list.includes(path));
}

/** Returns the number of bytes written. */
async function writePack(
  scratch: Scratch,
  source: SourceUpload,
  { privatePaths, secrets }: {
    readonly privatePaths: readonly string[];
    readonly secrets?: object;
  },
): Promise<number> {
  const { upload, folders = [] } = source;
  const manifest: PackManifest = {
    format: 1,
    entry: upload.entry!,
    files: {},
    folders: [],
    hasSecrets: secrets !== undefined,
  };
  let sizeBytes = 0;
  for (const [path, { executable }] of Object.entries(upload.files)) {
    const content = uploadedFile(source, path);
    const mode = privatePaths.includes(path) ? 0o600 : 0o644;
    await writeFile(scratch, `pack/template/${path}`, content, mode);
    manifest.files[path] = { digest: content.digest, executable };
    sizeBytes += content.sizeBytes;
  }
  for (const [digest, chunk] of new Map(folders.flatMap(({ chunks }) => [...chunks]))) {
    scratch.append(`pack/${chunkPath(digest)}`, await chunk.read(), 0o644);
    sizeBytes += chunk.sizeBytes;
  }
  for (const { name, digest, chunks } of folders) {
    const sizes = chunks.entries().map(([digest, { sizeBytes }]) => [digest, sizeBytes]);
    manifest.folders.push({ name, digest, chunks: Object.fromEntries(sizes) });
  }
  const encode = (json: object): Uint8Array =>
    new TextEncoder().encode(`${JSON.stringify(json, null, 2)}\n`);
  if (secrets) scratch.append(`pack/${secretsName}`, encode(secrets), 0o600);
  scratch.append(`pack/${packName}`, encode(manifest), 0o644);
  return sizeBytes;
}
