/*
 * recording-disk IMAGE FILE RECORDING
 *
 * Serves IMAGE at FILE through FUSE, until FILE is unmounted. Prints an empty line when it is ready.
 * Appends each write to RECORDING, page by page: its offset (8 bytes, big-endian), then its new content.
 * A flush is recorded as the offset -1, without content. Needs root. See RecordingDisk.java.
 */
#define _GNU_SOURCE
#include <endian.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { PAGE = 4096, MAX_BYTES = 128 << 10, MAX_SECONDS = 1800 };

static int fuse, image, recording;
static _Alignas(8) char request[MAX_BYTES + PAGE], data[MAX_BYTES];
static struct fuse_in_header *const header = (void *) request;

static void reply(int error, void *body, size_t size) {
    struct fuse_out_header out = {sizeof out + size, -error, header->unique};
    struct iovec parts[] = {{&out, sizeof out}, {body, size}};
    if (writev(fuse, parts, 2) < 0 && errno != ENOENT) err(1, "reply");
}

static void record(int64_t offset, size_t size) {
    uint64_t encoded = htobe64(offset);
    struct iovec parts[] = {{&encoded, sizeof encoded}, {data, size}};
    if (writev(recording, parts, 2) != sizeof encoded + size) err(1, "record");
}

static void write_pages(struct fuse_write_in *in) {
    if (pwrite(image, in + 1, in->size, in->offset) != in->size) err(1, "write");
    for (uint64_t at = in->offset / PAGE * PAGE; at < in->offset + in->size; at += PAGE) {
        if (pread(image, data, PAGE, at) != PAGE) err(1, "read back");
        record(at, PAGE);
    }
    reply(0, &(struct fuse_write_out) {.size = in->size}, sizeof(struct fuse_write_out));
}

static void read_pages(struct fuse_read_in *in) {
    ssize_t size = in->size > MAX_BYTES ? -1 : pread(image, data, in->size, in->offset);
    if (size < 0) err(1, "read");
    reply(0, data, size);
}

static void serve(void) {
    struct fuse_init_out init = {.major = 7, .minor = 31, .flags = FUSE_BIG_WRITES, .max_write = MAX_BYTES};
    struct fuse_attr_out file = {.attr = {.ino = 1, .size = lseek(image, 0, SEEK_END), .mode = S_IFREG | 0600, .nlink = 1}};
    struct fuse_open_out uncached = {.open_flags = FOPEN_DIRECT_IO};
    struct fuse_statfs_out system = {.st = {.bsize = PAGE}};
    while (read(fuse, request, sizeof request) > 0) {
        switch (header->opcode) {
            case FUSE_INIT: reply(0, &init, sizeof init); break;
            case FUSE_GETATTR: case FUSE_SETATTR: reply(0, &file, sizeof file); break;
            case FUSE_OPEN: reply(0, &uncached, sizeof uncached); break;
            case FUSE_STATFS: reply(0, &system, sizeof system); break;
            case FUSE_READ: read_pages((void *) (header + 1)); break;
            case FUSE_WRITE: write_pages((void *) (header + 1)); break;
            case FUSE_FSYNC: record(-1, 0); reply(0, NULL, 0); break;
            case FUSE_FLUSH: case FUSE_RELEASE: case FUSE_DESTROY: reply(0, NULL, 0); break;
            case FUSE_FORGET: case FUSE_BATCH_FORGET: case FUSE_INTERRUPT: break;
            default: reply(ENOSYS, NULL, 0);
        }
    }
}

int main(int count, char **arguments) {
    if (count != 4) errx(2, "usage: recording-disk IMAGE FILE RECORDING");
    alarm(MAX_SECONDS);
    fuse = open("/dev/fuse", O_RDWR);
    image = open(arguments[1], O_RDWR);
    recording = open(arguments[3], O_WRONLY | O_CREAT | O_EXCL, 0600);
    if (fuse < 0 || image < 0 || recording < 0) err(1, "open");
    char options[80];
    snprintf(options, sizeof options, "fd=%d,rootmode=100000,user_id=0,group_id=0", fuse);
    if (mount("recording-disk", arguments[2], "fuse", 0, options) != 0) err(1, "mount");
    puts("");
    fflush(stdout);
    serve();
    return 0;
}
