// Uses a task's files through the C library.
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static void append(const char *path, const char *text) {
  FILE *file = fopen(path, "a");
  assert(file && fputs(text, file) >= 0 && fclose(file) == 0);
}

static void remove_while_listing(void) {
  char path[99];
  for (int i = 1499; i >= 1000; i--) {
    sprintf(path, "/tmp/%d", i);
    append(path, "");
  }
  DIR *folder = opendir("/tmp");
  int next = 1000, number;
  for (struct dirent *entry; (entry = readdir(folder));)
    if (sscanf(entry->d_name, "%d", &number) == 1)
      assert(number == next++ && unlinkat(dirfd(folder), entry->d_name, 0) == 0);
  assert(next == 1500 && rmdir("/tmp") == 0);
}

static void reuse_space(void) {
  for (int i = 0; i < 20; i++) {
    int file = open("scratch", O_RDWR | O_CREAT | O_EXCL);
    assert(unlink("scratch") == 0 && ftruncate(file, 8 << 20) == 0 && close(file) == 0);
  }
}

int main(int count, char **arguments) {
  char line[99];
  assert(count == 2 && mkdir("/out/sub", 0777) == 0);
  append("/in/object", fgets(line, sizeof line, fopen(arguments[1], "r")));
  assert(rename("/in/object", "/out/sub/joined") == 0);
  append("/out/../beside", "not an output");
  assert(!fopen("/out/../../above", "w") && errno == ENOTCAPABLE);
  assert(rename("/out", "/out/sub/loop") != 0 && rmdir("/out") != 0);

  int holes = open("/out/holes", O_WRONLY | O_CREAT);
  assert(write(holes, "abcd", 4) == 4 && ftruncate(holes, 3) == 0 && write(holes, "e", 1) == 1);
  remove_while_listing();
  reuse_space();

  unsigned random;
  getentropy(&random, sizeof random);
  sleep(3600);
  printf("%s %lld", fgets(line, sizeof line, stdin), (long long)time(NULL));
  fprintf(stderr, "%u", random);
}
