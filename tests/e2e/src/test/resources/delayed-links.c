/*
 * delayed-links HOSTS: creates the TUN devices link1 to linkHOSTS, prints a line, and carries IPv4 packets between them.
 * Host N has the address x.x.x.N. Unlike netem, this needs no optional part of the kernel.
 *
 * The input consists of groups of four big-endian 32-bit numbers: a host, the one-way delay of its links in
 * microseconds, their bytes per second or 0 for no limit, and a queue in microseconds. A negative delay drops all
 * packets. A link has the longer delay and the lower rate of its two hosts. With a queue above 0, the rate is that of
 * the host's uplink instead, which all its packets share, and which drops those that do not fit into the queue.
 * The program ends with its input.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

enum { MAX_HOSTS = 10, MAX_QUEUED_BYTES = 64 << 20, MAX_READS = 64, IDLE_MICROS = 500000, LAST_BYTE_OF_DESTINATION = 19 };

struct packet {
    struct packet *next;
    long due_micros;
    long size;
    char data[];
};

static struct queue {
    struct packet *first, *last;
    long bytes;
    /* When the last packet has left its sender. */
    long sent_micros;
} queues[MAX_HOSTS + 1][MAX_HOSTS + 1];

static struct uplink {
    long bytes_per_second, queue_micros;
    long sent_micros;
} uplinks[MAX_HOSTS + 1];

/* The input, and then each host's device. */
static struct pollfd files[MAX_HOSTS + 1] = {{STDIN_FILENO, POLLIN, 0}};
static int delay_micros[MAX_HOSTS + 1];
static int bytes_per_second[MAX_HOSTS + 1];
static int hosts;

static long now_micros(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000L + time.tv_nsec / 1000;
}

/* Delivers the packets that are due. Returns the microseconds until the next one. */
static long deliver(void) {
    long now = now_micros(), next = now + IDLE_MICROS;
    for (int from = 1; from <= hosts; from++) {
        for (int to = 1; to <= hosts; to++) {
            struct queue *queue = &queues[from][to];
            struct packet *packet;
            while ((packet = queue->first) != NULL && packet->due_micros <= now) {
                (void)!write(files[to].fd, packet->data, packet->size);
                queue->first = packet->next;
                queue->bytes -= packet->size;
                free(packet);
            }
            if (packet != NULL && packet->due_micros < next) {
                next = packet->due_micros;
            }
        }
    }
    now = now_micros();
    return next > now ? next - now : 0;
}

static long sending_micros(int host, long size) {
    return bytes_per_second[host] == 0 ? 0 : size * 1000000 / bytes_per_second[host];
}

static long larger(long one, long other) {
    return one > other ? one : other;
}

/* Returns when the packet has left the uplink, or -1 if it is dropped. */
static long upload(struct uplink *uplink, long size) {
    long now = now_micros();
    if (uplink->queue_micros == 0) {
        return now;
    }
    long waiting_micros = larger(0, uplink->sent_micros - now) + size * 1000000 / uplink->bytes_per_second;
    if (waiting_micros > uplink->queue_micros) {
        return -1;
    }
    return uplink->sent_micros = now + waiting_micros;
}

static void receive(int from) {
    static unsigned char data[65536];
    long size;
    for (int reads = 0; reads < MAX_READS && (size = read(files[from].fd, data, sizeof data)) > 0; reads++) {
        int to = data[LAST_BYTE_OF_DESTINATION];
        if (data[0] >> 4 != 4 || to < 1 || to > hosts || delay_micros[from] < 0 || delay_micros[to] < 0) {
            continue;
        }
        struct queue *queue = &queues[from][to];
        long uploaded_micros = queue->bytes < MAX_QUEUED_BYTES ? upload(&uplinks[from], size) : -1;
        struct packet *packet = uploaded_micros >= 0 ? malloc(sizeof *packet + size) : NULL;
        if (packet == NULL) {
            continue;
        }
        packet->next = NULL;
        queue->sent_micros = larger(uploaded_micros, queue->sent_micros)
                + larger(sending_micros(from, size), sending_micros(to, size));
        packet->due_micros = queue->sent_micros + larger(delay_micros[from], delay_micros[to]);
        packet->size = size;
        memcpy(packet->data, data, size);
        *(queue->first == NULL ? &queue->first : &queue->last->next) = packet;
        queue->last = packet;
        queue->bytes += size;
    }
}

static void read_delay(void) {
    uint32_t group[4];
    if (read(STDIN_FILENO, group, sizeof group) != sizeof group || ntohl(group[0]) > MAX_HOSTS) {
        exit(0);
    }
    int32_t host = ntohl(group[0]), rate = ntohl(group[2]), queue_micros = ntohl(group[3]);
    delay_micros[host] = (int32_t)ntohl(group[1]);
    bytes_per_second[host] = queue_micros == 0 ? rate : 0;
    uplinks[host] = (struct uplink){.bytes_per_second = rate, .queue_micros = queue_micros};
}

int main(int count, char **arguments) {
    hosts = count == 2 ? atoi(arguments[1]) : 0;
    if (hosts < 1 || hosts > MAX_HOSTS) {
        fprintf(stderr, "Name the number of hosts, from 1 to %d\n", MAX_HOSTS);
        return 2;
    }
    /* A real network does not wait for a core. Only root may do this. */
    setpriority(PRIO_PROCESS, 0, -15);
    for (int host = 1; host <= hosts; host++) {
        struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
        snprintf(device.ifr_name, sizeof device.ifr_name, "link%d", host);
        files[host] = (struct pollfd){open("/dev/net/tun", O_RDWR | O_NONBLOCK), POLLIN, 0};
        if (files[host].fd < 0 || ioctl(files[host].fd, TUNSETIFF, &device) != 0) {
            perror("/dev/net/tun");
            return 1;
        }
    }
    puts("ready");
    fflush(stdout);
    for (;;) {
        ppoll(files, hosts + 1, &(struct timespec){0, deliver() * 1000}, NULL);
        if (files[0].revents) {
            read_delay();
        }
        for (int host = 1; host <= hosts; host++) {
            if (files[host].revents) {
                receive(host);
            }
        }
    }
}
