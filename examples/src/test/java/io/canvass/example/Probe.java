package io.canvass.example;

import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;
import java.util.function.Supplier;

import io.canvass.client.HeldLock;
import io.canvass.spring.config.ConfigChangedEvent;
import io.canvass.spring.config.LiveProperties;
import io.canvass.spring.lock.CanvassLockRegistry;
import io.canvass.spring.lock.Leadership;
import org.springframework.boot.SpringApplication;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Runs the shop and prints this instance's view of its state. Each line has timestamps from before and after the check, so
 * that a pause cannot cause a false failure. On Linux and macOS, {@link System#nanoTime} is comparable across processes.
 */
class Probe {
    private final CanvassLockRegistry locks;
    private final Leadership leadership;
    private final LiveProperties properties;

    Probe(CanvassLockRegistry locks, Leadership leadership, LiveProperties properties) {
        this.locks = locks;
        this.leadership = leadership;
        this.properties = properties;
    }

    public static void main(String[] args) throws IOException {
        SpringApplication.run(new Class<?>[] {ShopApplication.class, Probe.class}, args);
        // Exit when the test process ends, even if it is killed.
        System.in.transferTo(OutputStream.nullOutputStream());
        System.exit(0);
    }

    private static void print(String kind, Supplier<OptionalLong> belief) {
        long before = System.nanoTime();
        belief.get().ifPresent(value -> System.out.println("PROBE " + kind + " " + value + " " + before + " " + System.nanoTime() + ";"));
    }

    @EventListener(ConfigChangedEvent.class)
    void price() {
        print("price", () -> OptionalLong.of(properties.get(ShopProperties.class).price()));
    }

    @Scheduled(fixedDelay = 50)
    void leader() {
        print("leader", leadership::token);
    }

    /** Competes for the billing job's lock, and holds it long enough that some faults occur while it is held. */
    @Scheduled(fixedDelay = 200)
    void lock() throws InterruptedException {
        locks.executeLocked("billing", () -> {
            HeldLock held = locks.obtain("billing").held();
            print("job", () -> OptionalLong.of(held.token()));
            try {
                for (int i = 0; i < 10; i++) {
                    print("lock", () -> held.isHeld() ? OptionalLong.of(held.token()) : OptionalLong.empty());
                    Thread.sleep(30);
                }
            } finally {
                print("job", () -> OptionalLong.of(held.token()));
                print("lost", () -> held.isHeld() ? OptionalLong.empty() : OptionalLong.of(held.token()));
            }
        });
    }
}
