import type { Files } from "../../../../ports/mod.ts";
import { type Authority, openAuthority } from "../../../../trust/mod.ts";
import {
  directoryOf,
  readFile,
  refuseDamaged,
  removeFile,
  replaceFile,
  type TrustOwner,
} from "./trust_files.ts";

/** The issuing CA, followed by the CAs that are also accepted during a rotation. */
export type Authorities = readonly [Authority, ...Authority[]];

/** Holds all CAs during a rotation, and overrides `ca.crt` and `ca.key`, which cannot be replaced atomically. */
const rotationFile = "authorities.json";

export async function readAuthorities(files: Files, owner: TrustOwner): Promise<Authorities> {
  const read = (name: string) => readFile(files, `${directoryOf(owner)}/${name}`, owner);
  const all = await read(rotationFile);
  const own = { certificate: await read("ca.crt") ?? "", privateKey: await read("ca.key") ?? "" };
  try {
    const [first, ...others]: (typeof own)[] = all === undefined ? [own] : JSON.parse(all);
    const open = (each: typeof own) => openAuthority(each.certificate, each.privateKey);
    return [await open(first), ...await Promise.all(others.map(open))];
  } catch (error) {
    refuseDamaged(owner, error);
  }
}

export async function writeAuthorities(
  files: Files,
  owner: TrustOwner,
  all: Authorities,
): Promise<void> {
  const directory = directoryOf(owner);
  const pairs = all.map(({ certificate, privateKey }) => ({ certificate, privateKey }));
  await replaceFile(files, directory, rotationFile, JSON.stringify(pairs));
  await replaceFile(files, directory, "ca.key", all[0].privateKey);
  await replaceFile(files, directory, "ca.crt", all[0].certificate);
  if (all.length > 1) return;
  await removeFile(files, `${directory}/${rotationFile}`);
  await files.syncDirectory(directory);
}
