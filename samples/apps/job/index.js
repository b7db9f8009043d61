// Trains a logistic regression by gradient descent. After deploying, with NAME as the name in app.conf:
//
//   quil app invoke NAME
//   quil app job run NAME --over training/rows/ --out training/models/ --rounds 15
//
// The job prints the key of its result, which `quil fs cat` shows.
import { dot, generateFiles } from './data.js';

// The Quil types are declared in quil.d.ts, which comes with the sample "ts".
/** @typedef {{ gradient: number[], trained: number, tested: number, correct: number }} Result */
/** @typedef {{ accuracy: number, weights: number[], nextWeights: number[] }} Model */

const LEARNING_RATE = 24;

/** @type {(items: Result[], valueOf: (item: Result) => number) => number} */
const sum = (items, valueOf) => items.reduce((total, item) => total + valueOf(item), 0);

export default {
  /**
   * Writes the training data.
   * @param {unknown} event
   * @param {Quil.LambdaContext<{ DATA: Quil.Bucket }>} context
   */
  async handler(event, { env }) {
    const files = generateFiles();
    for (const [index, text] of files.entries()) await env.DATA.put(`part-${index}.csv`, text);
    return { files: files.length };
  },

  /**
   * Runs once per object and round, on any member. Every fifth row is held out to measure the accuracy.
   * @param {Quil.BucketObjectBody} object
   * @param {Model | null} previous
   * @returns {Promise<Result>}
   */
  async map(object, previous) {
    const rows = (await object.text()).trim().split('\n').map(line => line.split(',').map(Number));
    const weights = previous?.nextWeights ?? rows[0].map(() => 0);
    const result = { gradient: weights.map(() => 0), trained: 0, tested: 0, correct: 0 };
    for (const [index, [label, ...features]] of rows.entries()) {
      const inputs = [1, ...features];
      const probability = 1 / (1 + Math.exp(-dot(weights, inputs)));
      if (index % 5 === 0) {
        result.tested++;
        if (Math.round(probability) === label) result.correct++;
      } else {
        result.trained++;
        inputs.forEach((input, i) => { result.gradient[i] += (probability - label) * input; });
      }
    }
    return result;
  },

  /**
   * Runs once per round. The results are in key order, so the sums do not depend on who computed what.
   * @param {Result[]} results
   * @param {Model | null} previous
   * @returns {Model}
   */
  reduce(results, previous) {
    const weights = previous?.nextWeights ?? results[0].gradient.map(() => 0);
    const step = LEARNING_RATE / sum(results, result => result.trained);
    return {
      accuracy: sum(results, result => result.correct) / sum(results, result => result.tested),
      weights,
      nextWeights: weights.map((weight, i) => weight - step * sum(results, result => result.gradient[i])),
    };
  },
};
