/*
 * delayed-syncs MICROSECONDS COMMAND...: runs the command, and delays each of its fsync and fdatasync calls.
 * Unlike faulty-sync.c, this also works for a Go program, which does not call the C library. It needs Linux 5.19.
 *
 * The command keeps this process's ID. A child delays the calls, and ends with the command.
 */
#define _GNU_SOURCE
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { CONCURRENT_SYNCS = 4 };

static int listener;
static useconds_t delay_micros;

static void *delay_calls(void *unused) {
    for (;;) {
        struct seccomp_notif call = {0};
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            usleep(delay_micros);
            struct seccomp_notif_resp proceed = {.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &proceed);
        }
    }
    return unused;
}

static int intercept_syncs(void) {
    struct sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    /* Without the second flag, each signal of Go's scheduler would restart the delay. */
    return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &filter);
}

int main(int count, char **arguments) {
    if (count < 3) {
        fputs("Usage: delayed-syncs MICROSECONDS COMMAND...\n", stderr);
        return 2;
    }
    delay_micros = atoi(arguments[1]);
    listener = intercept_syncs();
    pid_t child = listener < 0 ? -1 : fork();
    if (child < 0) {
        perror("Cannot delay syncs");
        return 1;
    }
    if (child > 0) {
        execvp(arguments[2], arguments + 2);
        perror(arguments[2]);
        return 1;
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    /* A real disk does not wait for a core. Only root may do this. */
    setpriority(PRIO_PROCESS, 0, -15);
    for (int threads = 1; threads < CONCURRENT_SYNCS; threads++) {
        pthread_create(&(pthread_t){0}, NULL, delay_calls, NULL);
    }
    delay_calls(NULL);
}
