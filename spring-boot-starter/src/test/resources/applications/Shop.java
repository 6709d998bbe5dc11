package other;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
@EnableConfigurationProperties(Shop.Settings.class)
public class Shop {
    private final Settings settings;

    Shop(Settings settings) {
        this.settings = settings;
    }

    @ConfigurationProperties("shop")
    public static class Settings {
        private int limit;

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @GetMapping("/limit")
    int limit() {
        return settings.getLimit();
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }
}
