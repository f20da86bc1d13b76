// Makes each fsync of a process take longer, as a cloud disk does. `bench/run --slow-disk MS` preloads it into every server.
// The delays of concurrent fsyncs overlap, and the disk's bandwidth does not change.
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static struct timespec delay;

[[gnu::constructor]] static void read_delay() {
    const char *millis = getenv("TRIAD_BENCH_SLOW_DISK");
    constexpr long long nanos_per_second = 1'000'000'000;
    long long nanos = millis == nullptr ? 0 : (long long)(strtod(millis, nullptr) * 1e6);
    delay = (struct timespec){.tv_sec = nanos / nanos_per_second, .tv_nsec = nanos % nanos_per_second};
}

static int delayed(long result) {
    struct timespec left = delay;
    // This call returns its error, and leaves the fsync's errno as it is.
    while (clock_nanosleep(CLOCK_MONOTONIC, 0, &left, &left) == EINTR) {
    }
    return (int)result;
}

int fsync(int file) {
    return delayed(syscall(SYS_fsync, file));
}

int fdatasync(int file) {
    return delayed(syscall(SYS_fdatasync, file));
}

// RocketMQ flushes its mapped CommitLog with this call.
int msync(void *address, size_t length, int flags) {
    long result = syscall(SYS_msync, address, length, flags);
    return (flags & MS_SYNC) != 0 ? delayed(result) : (int)result;
}
