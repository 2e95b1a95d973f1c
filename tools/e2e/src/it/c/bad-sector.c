/*
 * A bad sector, for LD_PRELOAD. A regular file with the sticky bit has one, at the offset that the
 * size of the file $BAD_SECTOR gives. As on a disk, reading it fails and writing it remaps it.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <dlfcn.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SECTOR = 512, CURRENT = -1 };

static int touches(int fd, off64_t offset, size_t length) {
    struct stat file, control;
    if (fstat(fd, &file) || !S_ISREG(file.st_mode) || !(file.st_mode & S_ISVTX)
            || stat(getenv("BAD_SECTOR"), &control)) {
        return 0;
    }
    off64_t from = offset == CURRENT ? lseek(fd, 0, SEEK_CUR) : offset;
    off64_t sector = control.st_size / SECTOR * SECTOR;
    return from < sector + SECTOR && from + (off64_t) length > sector;
}

static ssize_t fail(void) {
    errno = EIO;
    return -1;
}

static void remap(int fd, off64_t offset, size_t length) {
    if (touches(fd, offset, length)) {
        fchmod(fd, 0600);
    }
}

ssize_t read(int fd, void *bytes, size_t length) {
    return touches(fd, CURRENT, length) ? fail() : syscall(SYS_read, fd, bytes, length);
}

ssize_t pread64(int fd, void *bytes, size_t length, off64_t offset) {
    return touches(fd, offset, length) ? fail() : syscall(SYS_pread64, fd, bytes, length, offset);
}

/* RocksDB reads its manifest through stdio, whose own reads cannot be replaced. */
size_t fread_unlocked(void *bytes, size_t size, size_t count, FILE *file) {
    static size_t (*next)(void *, size_t, size_t, FILE *);
    if (!next) {
        next = dlsym(RTLD_NEXT, "fread_unlocked");
    }
    if (touches(fileno(file), ftello(file), size * count)) {
        errno = EIO;
        return 0;
    }
    return next(bytes, size, count, file);
}

ssize_t write(int fd, const void *bytes, size_t length) {
    remap(fd, CURRENT, length);
    return syscall(SYS_write, fd, bytes, length);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t offset) {
    remap(fd, offset, length);
    return syscall(SYS_pwrite64, fd, bytes, length, offset);
}

ssize_t pread(int, void *, size_t, off_t) __attribute__((alias("pread64")));
ssize_t pwrite(int, const void *, size_t, off_t) __attribute__((alias("pwrite64")));
