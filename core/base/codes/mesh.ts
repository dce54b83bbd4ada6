/** Problem codes of `core/mesh`, returned to instances that request a change to their service. */
export const meshCodes = {
  MESH_BAD_REQUEST: "An instance's request is incomplete",
  MESH_CONFLICT: "An input's current value differs from the value that the proposal expected",
  MESH_NOT_ALLOWED: "No policy lets the instance change this input",
  MESH_SOCKET: "The mesh socket of an instance cannot be created",
  MESH_TOO_MUCH: "An instance reports more attributes than the limit allows",
  MESH_TOO_SOON: "An input was changed too recently to be changed again",
} as const;
