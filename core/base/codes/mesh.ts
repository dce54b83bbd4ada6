/** Problem codes of `core/mesh`, returned to instances that request a change to their service. */
export const meshCodes = {
  MESH_BAD_REQUEST: "A request of an instance lacks something",
  MESH_CONFLICT: "An input has another value than the one that a proposal was made from",
  MESH_NOT_ALLOWED: "No policy lets the instance change this input",
  MESH_SOCKET: "An instance cannot have its socket",
  MESH_TOO_MUCH: "An instance reports more attributes than are kept",
  MESH_TOO_SOON: "An input was changed a short time ago",
} as const;
