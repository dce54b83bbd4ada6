/**
 * Layered graph layout: `layOut` computes the positions of boxes and the routes of edges, with dependencies to the
 * right.
 *
 * The layout uses only ids and edges, so `tosca graph` and the dashboard can share it.
 */
export {
  type Layers,
  type LayerSizes,
  layOut,
  type LayoutNode,
  type LayoutSlot,
  type Route,
} from "./layers.ts";
