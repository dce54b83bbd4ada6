/** Problem codes of `core/api`. */
export const apiCodes = {
  API_BAD_REQUEST: "The request is invalid",
  API_NOT_FOUND: "The API route does not exist",
  API_BODY_TOO_LARGE: "The body of the request is too large",
  API_TOO_MANY_CHANGES: "The context has requested too many changes in a minute",
  API_AGENT_NOT_RUNNING: "No agent answers at the socket",
  API_AGENT_RUNNING: "Another agent uses the socket",
  API_SOCKET_FORBIDDEN: "This user has no access to the agent's socket",
  API_SOCKET_PATH: "The path of the socket is too long",
  API_ADDRESS_TAKEN: "The API cannot listen at the address",
  API_UNREACHABLE: "No agent answers at the address",
  API_CONNECTION_LOST: "The connection to the agent was lost during a request",
  API_SIGN_IN_REFUSED: "The browser is not signed in",
  API_SITE_REFUSED: "The request has a foreign origin or an unexpected host name",
} as const;
