/** The retention of set-aside data. Only hours in which the agent runs count. */
export const keptHours = 30 * 24;

export const hourMs = 60 * 60 * 1_000;
