import type { FilePart, PackageRef } from "../../../store/mod.ts";
import type { TypeDetail, TypeSummary } from "../../../tosca/mod.ts";
import type { Asking } from "../../runtime/context/progress.ts";
import type {
  PackageDetail,
  PackageView,
  RegisterAnswer,
  RegisteredProfile,
  RegisterOptions,
  TypeFilter,
  Upload,
} from "./views.ts";

/** What an agent does with registered templates, profiles and plugins. */
export interface PackageUseCases {
  list(kind: PackageRef["kind"], namespace?: string): Promise<PackageView[]>;
  get(kind: PackageRef["kind"], name: string, namespace: string): Promise<PackageDetail>;
  /** Takes a part of a large file that an upload will name. Returns how much of the file is there. */
  takePart(part: FilePart): Promise<number>;
  register(
    kind: PackageRef["kind"],
    upload: Upload,
    where: RegisterOptions & Asking,
  ): Promise<RegisterAnswer>;
  remove(
    kind: PackageRef["kind"],
    name: string,
    namespace: string,
    asking?: Asking,
  ): Promise<void>;

  /** The profiles that templates of a namespace may import, for those who read templates elsewhere. */
  profiles(namespace?: string): Promise<RegisteredProfile[]>;

  /** The types of the profiles that templates of a namespace may import. */
  types(filter: TypeFilter): Promise<TypeSummary[]>;
  /** By name, or by full name where profiles share it. Where kinds do and none is told, a node type is meant. */
  type(name: string, filter: TypeFilter): Promise<TypeDetail>;
}
