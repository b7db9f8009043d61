#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

int main(void) {
    int last = 0;
    for (int c; (c = getchar()) != EOF;) last = c;
    while (last == '!') {
        void *volatile block = malloc(1 << 20);
        if (!block) abort();
    }
    sleep(2);
    fputs("logged", stderr);
    const char *file = fopen("main.c", "r") ? "true" : "false";
    printf("{}\n%c %s %lld %s %u", last, getenv("TOKEN"), (long long)time(NULL), file, arc4random());
}
