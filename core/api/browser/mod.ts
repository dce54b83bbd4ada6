/**
 * Browser access to an agent through the `dashboard` command. The browser signs in with a one-time token or a
 * password, and never holds a key or certificate.
 */
export { BrowserProxy } from "./browser_proxy.ts";
export { PasswordSignIn } from "./password_sign_in.ts";
export { loopbackSite, proxiedSite } from "./site.ts";
