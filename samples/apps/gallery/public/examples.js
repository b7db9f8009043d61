// Draws example pictures and a video, so that the gallery can be tried without any files.
import { pause } from './api.js';

const WIDTH = 640, HEIGHT = 400, FRAMES = 50;
const HUES = { 'Violet dusk': 265, 'Pine ridge': 130, 'Desert noon': 5, 'Glacier morning': 185, 'Blue hills': 220 };

/**
 * @param {HTMLCanvasElement} canvas
 * @param {number} hue
 * @param {number} sunHeight
 */
function drawLandscape(canvas, hue, sunHeight) {
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
  const sky = context.createLinearGradient(0, 0, 0, HEIGHT * 0.7);
  sky.addColorStop(0, `hsl(${hue + 10} 55% 62%)`);
  sky.addColorStop(1, 'hsl(35 95% 85%)');
  context.fillStyle = sky;
  context.fillRect(0, 0, WIDTH, HEIGHT);

  context.fillStyle = '#fff8e7';
  context.beginPath();
  context.arc(120 + hue * 7 % 400, HEIGHT * (0.42 - sunHeight / 4), 40, 0, 2 * Math.PI);
  context.fill();

  for (let layer = 0; layer < 5; layer++) {
    context.fillStyle = `hsl(${hue + 20 - layer * 4} 35% ${68 - layer * 13}%)`;
    context.beginPath();
    context.moveTo(0, HEIGHT);
    for (let x = 0; x <= WIDTH; x += 4) {
      /** @param {number} length */
      const wave = length => Math.sin(x / length + hue + layer * length) * length / 4.5;
      context.lineTo(x, HEIGHT * (0.5 + layer / 10) + wave(109) + wave(43) + wave(13));
    }
    context.lineTo(WIDTH, HEIGHT);
    context.fill();
  }
}

/** @param {HTMLCanvasElement} canvas */
async function recordSunrise(canvas) {
  const recorder = new MediaRecorder(canvas.captureStream());
  /** @type {Blob[]} */
  const chunks = [];
  recorder.addEventListener('dataavailable', ({ data }) => data.size > 0 && chunks.push(data));
  recorder.start(200);
  // On a busy computer, the encoder may start late.
  for (let frame = 0; frame < FRAMES || chunks.length < 2; frame++) {
    drawLandscape(canvas, 325, frame % FRAMES / FRAMES);
    await pause(50);
  }
  recorder.stop();
  await new Promise(resolve => recorder.addEventListener('stop', resolve));
  return new Blob(chunks, { type: chunks[0].type.split(';')[0] });
}

export async function* examples() {
  const canvas = Object.assign(document.createElement('canvas'), { width: WIDTH, height: HEIGHT });
  for (const [title, hue] of Object.entries(HUES)) {
    drawLandscape(canvas, hue, hue % 7 / 7);
    yield { title, file: await new Promise(resolve => canvas.toBlob(resolve, 'image/jpeg', 0.95)) };
  }
  yield { title: 'Sunrise over the hills', file: await recordSunrise(canvas) };
}
