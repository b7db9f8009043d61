// The only program of the sample's image, for Linux on x86-64 and without a C library.
// Like eng/servers/shop, it stores the query of a POST, and lists all stored ones for a GET.
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <sys/wait.h>

static long call(long number, long first, long second, long third) {
    __asm__ volatile("xor %%r10d, %%r10d; syscall"
                     : "+a"(number) : "D"(first), "S"(second), "d"(third) : "rcx", "r10", "r11", "memory");
    return number;
}

static void answer(long client) {
    static const char ok[] = "HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\n\r\nok\n";
    static char text[8192];
    long size = call(SYS_read, client, (long)text, sizeof text - 1);
    long orders = call(SYS_open, (long)"/data/orders", O_RDWR | O_APPEND | O_CREAT, 0644);
    if (size <= 0 || orders < 0) return;
    int is_post = text[0] == 'P';
    if (is_post) {
        char *query = text, *end;
        while (*query && *query++ != '?') {}
        for (end = query; *end > ' '; end++) {}
        *end++ = '\n';
        if (call(SYS_write, orders, (long)query, end - query) != end - query) return;
    }
    call(SYS_write, client, (long)ok, sizeof ok - 1);
    while (!is_post && (size = call(SYS_read, orders, (long)text, sizeof text)) > 0)
        call(SYS_write, client, (long)text, size);
}

void _start(void) {
    static const struct sockaddr_in address = {AF_INET, __builtin_bswap16(8080)};
    long server = call(SYS_socket, AF_INET, SOCK_STREAM, 0);
    if (call(SYS_bind, server, (long)&address, sizeof address) || call(SYS_listen, server, 64, 0))
        call(SYS_exit, 1, 0, 0);
    for (;;) {
        long client = call(SYS_accept, server, 0, 0);
        if (call(SYS_fork, 0, 0, 0) == 0) {
            answer(client);
            call(SYS_exit, 0, 0, 0);
        }
        call(SYS_close, client, 0, 0);
        while (call(SYS_wait4, -1, 0, WNOHANG) > 0) {}
    }
}
