package io.canvass.kv.tools.cli;

import java.util.regex.Pattern;

import io.canvass.client.CanvassException;
import io.canvass.client.UnavailableException;

/** Words the failures of the Java client for users of kvctl, who have options instead of a builder. */
public final class ClientFailures {
    private static final Pattern SETTING = Pattern.compile("CanvassClient\\.Builder\\.(\\w+)( \\([^)]*\\))?");

    private ClientFailures() {}

    public static ToolException explain(CanvassException failure) {
        Throwable reason = failure.getCause() instanceof ToolException ofLogin ? ofLogin : failure;
        String message = inOptions(String.valueOf(reason.getMessage()));
        if (failure.outcome() == CanvassException.Outcome.UNKNOWN) {
            return new ToolException(ExitStatus.UNKNOWN, message);
        }
        return new ToolException(failure instanceof UnavailableException ? ExitStatus.UNAVAILABLE : ExitStatus.REFUSED, message);
    }

    static String inOptions(String message) {
        String text = message.replace("repeat a range DELETE with partial=true. In Java, use CanvassClient.deleteInSteps", "add --in-steps");
        return SETTING.matcher(text).replaceAll(setting -> switch (setting.group(1)) {
            case "nodes" -> "--url";
            case "token" -> "--token-file or KVCTL_TOKEN";
            case "tokenFile" -> "--token-file";
            case "sslContext" -> "--ca, --cert and --key";
            default -> "--" + setting.group(1);
        });
    }
}
