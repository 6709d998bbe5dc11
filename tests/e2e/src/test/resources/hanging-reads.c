/* Blocks reads of the state's SST files while the file named by CANVASS_HANGING_READS exists. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

typedef ssize_t (*read_function)(int, void *, size_t, off_t);

static int is_table_of_state(int file) {
    char link[64], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path - 1);
    if (length < 4) {
        return 0;
    }
    path[length] = 0;
    return strstr(path, "/state/") != NULL && strcmp(path + length - 4, ".sst") == 0;
}

static ssize_t read_by(const char *name, int file, void *to, size_t size, off_t offset) {
    const char *fault = getenv("CANVASS_HANGING_READS");
    if (fault != NULL && access(fault, F_OK) == 0 && is_table_of_state(file)) {
        while (access(fault, F_OK) == 0) {
            usleep(10000);
        }
    }
    return ((read_function)dlsym(RTLD_NEXT, name))(file, to, size, offset);
}

ssize_t pread(int file, void *to, size_t size, off_t offset) {
    return read_by("pread", file, to, size, offset);
}

ssize_t pread64(int file, void *to, size_t size, off_t offset) {
    return read_by("pread64", file, to, size, offset);
}
