// The event arrives on standard input and the response goes to standard output. Each is a line of JSON and a body.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

__attribute__((import_module("quil"), import_name("ask"))) int quil_ask(const char *message, int length);
__attribute__((import_module("quil"), import_name("take"))) void quil_take(char *response);

// Calls the node, for example to use a binding. The caller frees the response.
static char *host_call(const char *message) {
    char *response = calloc(quil_ask(message, strlen(message)) + 1, 1);
    if (!response) abort();
    quil_take(response);
    return response;
}

int main(void) {
    char *head = NULL;
    size_t capacity = 0, body_size = 0;
    if (getline(&head, &capacity, stdin) < 0) return 1;
    while (getchar() != EOF) body_size++;

    // Standard error is the app's log.
    char *info = host_call("{\"op\":\"call.info\"}\n");
    fputs(info, stderr);

    puts("{\"status\":200,\"headers\":[[\"content-type\",\"text/plain\"]]}");
    printf("%s from C! The request had %zu bytes.\n", getenv("GREETING"), body_size);
    free(info);
    free(head);
    return 0;
}
