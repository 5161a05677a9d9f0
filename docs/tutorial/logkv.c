// logkv: a single-node store for the ordeal tutorial, with one deliberate bug. Usage: logkv LOG_FILE
//
// Clients send the lines "GET KEY" and "SET KEY VALUE" to TCP port 9000. Keys and values are integers.

#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

enum { KEYS = 100000 };
struct record { long key, value; bool is_set; };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct record store[KEYS];
static int log_file;
static bool syncing;

// Group commit: one fsync serves many writers, and the lock is free meanwhile.
static void make_durable(void) {
  if (syncing)
    return;  // another thread is syncing already
  syncing = true;
  pthread_mutex_unlock(&lock);
  if (fsync(log_file) != 0) _exit(1);
  pthread_mutex_lock(&lock);
  syncing = false;
}

static void set(long key, long value) {
  store[key] = (struct record){key, value, true};
  if (write(log_file, &store[key], sizeof store[key]) != sizeof store[key]) _exit(1);
  make_durable();
}

static void* serve(void* client) {
  for (char line[100]; fgets(line, sizeof line, client);) {
    long key = -1, value = 0;
    const int numbers = sscanf(line, "%*s %ld %ld", &key, &value);
    if (key < 0) break;
    key %= KEYS;
    pthread_mutex_lock(&lock);
    if (numbers == 2) set(key, value);
    const struct record found = store[key];
    if (numbers == 1) make_durable();  // a read must not return what could still be lost
    pthread_mutex_unlock(&lock);
    dprintf(fileno(client), numbers == 2 ? "OK\n" : found.is_set ? "VALUE %ld\n" : "NOT_FOUND\n", found.value);
  }
  fclose(client);
  return NULL;
}

int main(int count, char** arguments) {
  if (count != 2 || (log_file = open(arguments[1], O_RDWR | O_CREAT | O_APPEND, 0644)) < 0) return 1;
  sync();  // the name of a new file must be durable, too
  for (struct record next; read(log_file, &next, sizeof next) == sizeof next;) {
    if (next.is_set && next.key >= 0 && next.key < KEYS) store[next.key] = next;
  }
  signal(SIGPIPE, SIG_IGN);
  const int server = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(9000)};
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(server, (const struct sockaddr*)&address, sizeof address) != 0 || listen(server, 64) != 0) return 1;
  for (pthread_t thread;;) {
    FILE* const client = fdopen(accept(server, NULL, NULL), "r");
    if (client != NULL && pthread_create(&thread, NULL, serve, client) == 0) pthread_detach(thread);
  }
}
