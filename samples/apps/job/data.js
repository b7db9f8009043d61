const FILES = 6;
const ROWS_PER_FILE = 500;

// The rule that the model has to find: a bias, then one weight per feature.
const TRUE_WEIGHTS = [0.4, 2, -3, 1, 0.5];

/** @type {(a: number[], b: number[]) => number} */
export const dot = (a, b) => a.reduce((total, value, i) => total + value * b[i], 0);

// CSV files with a label and four features in each row. The generator is seeded, so they are always the same.
export function generateFiles() {
  let state = 1;
  const feature = () => {
    state = state * 48271 % 2147483647;
    return (state % 2001 - 1000) / 1000;
  };
  const row = () => {
    const features = TRUE_WEIGHTS.slice(1).map(feature);
    return `${dot(TRUE_WEIGHTS, [1, ...features]) > 0 ? 1 : 0},${features}\n`;
  };
  return Array.from({ length: FILES }, () => Array.from({ length: ROWS_PER_FILE }, row).join(''));
}
