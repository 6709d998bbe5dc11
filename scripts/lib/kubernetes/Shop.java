import java.nio.file.Files;
import java.nio.file.Path;

import io.canvass.client.CanvassClient;
import io.canvass.client.HeldLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** A Spring application that holds a lock. Each second, it prints what it has, and a hash of its current token. */
@EnableAutoConfiguration
public class Shop {
    public static void main(String[] arguments) throws Exception {
        ApplicationContext spring = SpringApplication.run(Shop.class, arguments);
        Environment settings = spring.getEnvironment();
        Path token = Path.of(settings.getRequiredProperty("canvass.token-file"));
        HeldLock lock = spring.getBean(CanvassClient.class).lock("shop/billing").tryAcquire().orElseThrow();
        while (true) {
            System.out.printf("color=%s held=%b fence=%d jwt=%08x%n",
                    settings.getProperty("color"), lock.isHeld(), lock.token(), Files.readString(token).hashCode());
            Thread.sleep(1000);
        }
    }
}
