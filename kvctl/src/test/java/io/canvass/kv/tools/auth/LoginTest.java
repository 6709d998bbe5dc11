package io.canvass.kv.tools.auth;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.security.ProviderClient;
import io.canvass.kv.node.security.TestIssuer;
import io.canvass.kv.tools.cli.Login;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** How kvctl gets a token from a provider, and what it does if the token is not renewed. */
@Tag("full")
class LoginTest {
    private static final String PAGE = "'verification_uri':'page','interval':1";
    private static final String TOKENS = "200 {'id_token':'t'}";

    @AutoClose
    private final TestIssuer issuer = new TestIssuer();
    private final List<String> said = new ArrayList<>();
    private final List<Long> pauses = new ArrayList<>();

    @TempDir
    Path folder;

    /** @param polls each is a status and a body */
    private String authorize(String device, String... polls) throws IOException, InterruptedException {
        Iterator<String> answers = List.of(polls).iterator();
        issuer.routes.put("/device", _ -> ("{'device_code':'d','user_code':'U'," + device + "}").replace('\'', '"'));
        issuer.routes.put("/token", call -> {
            String answer = answers.next();
            call.getResponseHeaders().set("Status", answer.substring(0, 3));
            return answer.substring(3).replace('\'', '"');
        });
        try (ProviderClient provider = new ProviderClient(issuer.url(), issuer.ca().toString())) {
            return new DeviceFlow(provider, said::add, pauses::add).authorize("canvass", "openid").toString();
        }
    }

    @Test
    void theDialectsOfTheDeviceFlowWork() throws Exception {
        String pending = " {'error':'authorization_pending'}";
        assertThat(authorize("'verification_url':'page','interval':'2'", "400" + pending, "403" + pending,
                "428" + pending, "429 {'error':'slow_down'}", "200" + pending, TOKENS)).contains("id_token");
        assertThat(said).containsExactly("To sign in to 'canvass', open page and use the code U");
        assertThat(pauses).containsExactly(2L, 2L, 2L, 2L, 7L, 7L);
    }

    @Test
    void pollingOutlastsThreeFailuresButNoRefusalOrExpiry() throws Exception {
        assertThat(authorize(PAGE, "503", "429 <html>", "502", TOKENS)).contains("id_token");
        assertThat(pauses).containsExactly(1L, 2L, 4L, 8L);
        assertThatThrownBy(() -> authorize(PAGE, "503", "503", "503", "404", TOKENS)).hasMessageContaining("404");
        assertThat(authorize(PAGE, "403 {'error':'access_denied'}", TOKENS)).contains("access_denied");
        assertThatThrownBy(() -> authorize(PAGE + ",'expires_in':1", "503", TOKENS)).hasMessageContaining("in time");
        assertThatThrownBy(() -> authorize("'interval':1", TOKENS)).hasMessageContaining("no verification_uri");
    }

    private Login expired(long seconds, String refreshToken) throws IOException {
        String token = issuer.sign(issuer.claims("ann").claim("iat", 1000 + seconds).claim("exp", 1000));
        new Login(folder.resolve("login")).begin(issuer.url(), "canvass", "openid api://a/b", issuer.ca().toString(),
                JsonNodeFactory.instance.objectNode().put("id_token", token).put("refresh_token", refreshToken));
        return new Login(folder.resolve("login"));
    }

    @Test
    void aLoginThatIsNotRenewedLastsAsLongAsNodesAcceptIt() throws IOException {
        assertThat(expired(0, "r").get()).startsWith("eyJ");
        assertThatThrownBy(expired(60, "r")::get).hasMessageContainingAll("The login has ended", "status 404");
        assertThatThrownBy(expired(60, "")::get).hasMessageContaining("offline_access");

        String next = issuer.token("ann");
        issuer.routes.put("/token", _ -> "{\"id_token\":\"" + next + "\"}");
        assertThat(expired(3600, "r").get()).isEqualTo(next);
    }

    /** Returns the forms that the provider gets. It refuses those that contain the text. */
    private List<String> renewals(String refused, String error) {
        List<String> forms = new CopyOnWriteArrayList<>();
        issuer.routes.put("/token", call -> {
            forms.add(new Scanner(call.getRequestBody(), StandardCharsets.UTF_8).next());
            return forms.getLast().contains(refused)
                    ? "{\"error\":\"" + error + "\"}"
                    : "{\"id_token\":\"" + issuer.token("ann") + "\"}";
        });
        return forms;
    }

    @Test
    void aRenewalNamesTheScopeUnlessTheProviderRefusesIt() throws IOException {
        List<String> forms = renewals("nothing", "");
        assertThat(expired(3600, "r").get()).startsWith("eyJ");
        assertThat(forms).singleElement().asString().contains("scope=openid+api%3A%2F%2Fa%2Fb");

        forms = renewals("scope=", "invalid_scope");
        assertThat(expired(3600, "r").get()).startsWith("eyJ");
        assertThat(forms).hasSize(2);

        forms = renewals("scope=", "invalid_grant");
        assertThatThrownBy(expired(3600, "r")::get).hasMessageContaining("invalid_grant");
        assertThat(forms).hasSize(1);
    }

    @Test
    void aLoginOfAnEarlierReleaseIsRenewedWithoutAScope() throws IOException {
        List<String> forms = renewals("scope", "invalid_request");
        Login login = expired(3600, "r");
        Path file = folder.resolve("login");
        Files.writeString(file, Files.readString(file).replaceFirst("\"scope\":\"[^\"]+\",", ""));
        assertThat(login.get()).startsWith("eyJ");
        assertThat(forms).hasSize(1);
    }

    @Test
    void refusalsCauseAtMostOneRenewalAMinute() throws IOException {
        List<String> forms = renewals("nothing", "");
        String first = expired(3600, "r").get();
        AtomicLong nowMillis = new AtomicLong(System.currentTimeMillis());
        Login login = new Login(folder.resolve("login"), nowMillis::get);
        login.rejected(login.get());
        String second = login.get();
        assertThat(second).isNotEqualTo(first);

        login.rejected(second);
        nowMillis.addAndGet(59_999);
        assertThat(login.get()).isEqualTo(second);
        nowMillis.addAndGet(1);
        String third = login.get();
        assertThat(third).isNotEqualTo(second);

        nowMillis.addAndGet(60_000);
        login.rejected(second);
        assertThat(login.get()).as("a late refusal of an older token").isEqualTo(third);
        assertThat(forms).hasSize(3);
    }

    @Test
    void aRefusedLoginTakesTheTokenThatAnotherCommandHasRenewed() throws IOException {
        List<String> forms = renewals("nothing", "");
        Login one = expired(3600, "r");
        Login other = new Login(folder.resolve("login"));
        one.rejected(one.get());
        other.rejected(other.get());
        assertThat(one.get()).isEqualTo(other.get());
        assertThat(forms).hasSize(2);
    }
}
