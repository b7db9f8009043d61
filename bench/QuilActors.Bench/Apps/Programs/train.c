// Trains a logistic regression on generated rows. The native build prints its processor time in microseconds.
#include <math.h>
#include <stdio.h>
#include <time.h>

enum { FEATURES = 32, ROWS = 20000, ROUNDS = 200 };

static float rows[ROWS][FEATURES], labels[ROWS], weights[FEATURES];

static float next_random(void) {
    static unsigned state = 1;
    state = state * 1664525 + 1013904223;
    return (state >> 8) / 8388608.0f - 1;
}

static float dot(const float *a, const float *b) {
    float sum = 0;
    for (int i = 0; i < FEATURES; i++) sum += a[i] * b[i];
    return sum;
}

// Takes one step of gradient descent, and returns the number of rows that were classified correctly.
static int step(void) {
    float gradient[FEATURES] = {0};
    int correct = 0;
    for (int row = 0; row < ROWS; row++) {
        float error = 1 / (1 + expf(-dot(weights, rows[row]))) - labels[row];
        correct += fabsf(error) < 0.5f;
        for (int i = 0; i < FEATURES; i++) gradient[i] += error * rows[row][i];
    }
    for (int i = 0; i < FEATURES; i++) weights[i] -= gradient[i] / ROWS;
    return correct;
}

int main(void) {
    for (int row = 0; row < ROWS; row++) {
        for (int i = 0; i < FEATURES; i++) rows[row][i] = next_random();
        labels[row] = dot(rows[0], rows[row]) > 0;
    }
    int correct = 0;
    for (int round = 0; round < ROUNDS; round++) correct = step();
    if (correct < ROWS * 0.98) return 1;
#ifdef __wasm__
    puts("{\"status\":200}");
#else
    printf("%.0f\n", clock() * 1e6 / CLOCKS_PER_SEC);
#endif
    return 0;
}
