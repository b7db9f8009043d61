// Exceeds a task's limit, by the first letter of its input: it floods its output, exhausts its memory, or loops.
#include <stdio.h>
#include <stdlib.h>

static char block[1 << 20];

int main(void) {
  int kind = getchar();
  for (;;) {
    if (kind == 'f')
      fwrite(block, 1, sizeof block, stdout);
    if (kind == 'm' && !malloc(sizeof block))
      abort();
  }
}
