package other;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceProperties;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
public class Database {
    @Bean
    @RefreshScope
    @ConditionalOnProperty(name = "pool", havingValue = "properties")
    DataSource fromProperties(DataSourceProperties properties) {
        return properties.initializeDataSourceBuilder().build();
    }

    @Bean
    @ConditionalOnProperty(name = "pool", havingValue = "details")
    JdbcConnectionDetails details(DataSourceProperties properties) {
        return new JdbcConnectionDetails() {
            @Override
            public String getUsername() {
                return properties.getUsername();
            }

            @Override
            public String getPassword() {
                return properties.getPassword();
            }

            @Override
            public String getJdbcUrl() {
                return properties.getUrl();
            }
        };
    }

    @Bean
    @RefreshScope
    @ConditionalOnProperty(name = "pool", havingValue = "details")
    DataSource fromDetails(JdbcConnectionDetails details) {
        return DataSourceBuilder.create()
                .url(details.getJdbcUrl()).username(details.getUsername()).password(details.getPassword()).build();
    }

    @RestController
    static class Calls {
        private final DataSource pool;

        Calls(DataSource pool) {
            this.pool = pool;
        }

        @GetMapping("/rotate")
        String rotate() throws SQLException {
            try (Connection connection = pool.getConnection()) {
                connection.createStatement().execute("alter user shop set password 'second'");
                return "rotated";
            }
        }

        /** Returns the pool's password and its number. */
        @GetMapping("/connect")
        String connect() throws SQLException {
            pool.getConnection().close();
            HikariDataSource hikari = pool.unwrap(HikariDataSource.class);
            return hikari.getPassword() + " " + hikari.getPoolName().replace("HikariPool-", "");
        }
    }

    public static void main(String[] args) {
        SpringApplication.run(Database.class, args);
    }
}
