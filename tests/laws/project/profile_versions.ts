/** The registered profile of a substituted service. Only deploys see the version that has the service's type. */
import type { Packaging } from "../cases/model.ts";
import type { Session } from "../checks/session.ts";
import { profileText } from "./tosca.ts";

const texts = {
  deployable: profileText,
  incompatible: profileText.replace("Application", "Renamed"),
};

export async function registerProfile(
  session: Session,
  { isSubstituted }: Packaging,
  version: keyof typeof texts,
): Promise<void> {
  if (!isSubstituted) return;
  await session.writeFolder("profile", { "profile.yaml": texts[version] });
  await session.succeed(session.scoped("profile", "register", "profile/profile.yaml"), "packaging");
}
