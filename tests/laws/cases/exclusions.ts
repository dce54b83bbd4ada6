/**
 * The members of the profile that the generator does not use, each with the reason. A member may be excluded only if it
 * needs a guest system or a provider, or if it cannot affect a host. An excluded type takes its properties with it.
 */
const guest = "It needs the image of a guest system";
const acme = "It needs an ACME server";
const setByDeploy = "The deploy sets this property, so a template's value cannot affect a host";

export const exclusions: Readonly<Record<string, string>> = {
  "SystemContainer": guest,
  "VirtualMachine": guest,
  "Box": guest,
  "Module": "It needs an OpenTofu provider",
  "Certificate.acme": acme,
  "Certificate.agree_to_terms": acme,
  "Certificate.email": acme,
  "Certificate.external_account_id": acme,
  "Certificate.external_account_key": acme,
  "Certificate.challenge_port": acme,
  "Certificate.dns_command": acme,
  "Certificate.secret_values": acme,
  "Account.node": setByDeploy,
  "Account.url": setByDeploy,
};
