package demo;

import io.canvass.client.CanvassClient;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Copies an imported property to another key. */
@SpringBootApplication
public class User {
    public static void main(String[] arguments) {
        try (var app = SpringApplication.run(User.class, arguments)) {
            app.getBean(CanvassClient.class).put("app/seen", app.getEnvironment().getRequiredProperty("color"));
        }
    }
}
