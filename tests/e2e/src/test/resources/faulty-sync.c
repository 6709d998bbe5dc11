/*
 * Makes fsync and fdatasync fail, hang or slow down. The file named by CANVASS_FAULTY_SYNC selects the fault: "fail",
 * "hang" or "delay MILLISECONDS". A sync that meets a fault creates the file PATH.FAULT as evidence.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define DELAY "delay "

/* Returns the first letter in the file, or 0 if there is none. */
static char fault(useconds_t *delay) {
    const char *path = getenv("CANVASS_FAULTY_SYNC");
    char text[32] = "";
    if (path == NULL) {
        return 0;
    }
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return 0;
    }
    if (read(file, text, sizeof text - 1) < 1) {
        text[0] = 0;
    }
    close(file);
    char evidence[4096];
    snprintf(evidence, sizeof evidence, "%s.%s", path, text);
    mknod(evidence, S_IFREG | 0600, 0);
    if (strncmp(text, DELAY, strlen(DELAY)) == 0) {
        *delay = (useconds_t)atol(text + strlen(DELAY)) * 1000;
    }
    return text[0];
}

static int sync_by(const char *name, int file) {
    int (*real)(int) = (int (*)(int))dlsym(RTLD_NEXT, name);
    useconds_t delay = 0;
    char kind = fault(&delay);
    if (kind == 'f') {
        errno = EIO;
        return -1;
    }
    while (kind == 'h') {
        usleep(10000);
        kind = fault(&delay);
    }
    if (kind == 'd') {
        usleep(delay);
    }
    return real(file);
}

int fsync(int file) {
    return sync_by("fsync", file);
}

int fdatasync(int file) {
    return sync_by("fdatasync", file);
}
