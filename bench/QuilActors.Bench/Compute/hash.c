// Hashes up to 1 MiB of input with FNV-1a, as often as its argument says, and prints the hash.
#include <stdio.h>
#include <stdlib.h>

static unsigned char input[1 << 20];

int main(int count, char **arguments) {
  size_t length = fread(input, 1, sizeof input, stdin);
  unsigned long long hash = 0xcbf29ce484222325;
  for (int passes = atoi(arguments[count - 1]); passes > 0; passes--) {
    for (size_t i = 0; i < length; i++)
      hash = (hash ^ input[i]) * 0x100000001b3;
  }
  printf("%016llx\n", hash);
}
