package io.jangada.embedded.internal;

import io.jangada.transport.Address;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Converts the API's {@code host:port} addresses to the transport's URLs, and keeps plaintext on
 * the loopback interface unless the application has chosen it.
 *
 * @param plaintextAllowed whether {@code RaftNodeBuilder.plaintext} was called
 */
public record PeerUrls(boolean tls, boolean plaintextAllowed) {
    private static final int ADDRESS_CHARS_MAX = 300;

    /** Names are not looked up, because they could resolve to something else later. */
    private static final Pattern LOOPBACK = Pattern.compile("localhost|::1|127(\\.[0-9]{1,3}){3}");

    /** Returns {@code address} in lower case, or throws an exception that names {@code setting}. */
    public static String requireAddress(String setting, String address) {
        Objects.requireNonNull(address, setting + " must not be null");
        if (address.length() > ADDRESS_CHARS_MAX
                || address.contains("@")
                || Address.of("http://" + address) == null) {
            throw new IllegalArgumentException(
                    setting
                            + " must be host:port, such as 10.0.0.1:7000 or [::1]:7000, was "
                            + Arguments.quote(address));
        }
        return address.toLowerCase(Locale.ROOT);
    }

    /** Like {@link #requireAddress}, for an address that other members connect to. */
    public static String requirePeerAddress(String setting, String address) {
        String checked = requireAddress(setting, address);
        if (checked.startsWith("0.0.0.0:") || checked.startsWith("[::]:")) {
            throw new IllegalArgumentException(
                    "%s must be an address that other members can connect to, was %s"
                            .formatted(setting, checked));
        }
        return checked;
    }

    /** Checks the new address for each old one, and returns both in lower case. */
    public static Map<String, String> requireAddressChanges(Map<String, String> addresses) {
        Map<String, String> changes = new TreeMap<>();
        Arguments.requireNonNull("addresses", addresses)
                .forEach((old, next) ->
                        changes.put(
                                requirePeerAddress("each old address", old),
                                requirePeerAddress("each new address", next)));
        return changes;
    }

    public static String toAddress(String url) {
        return url.substring(url.indexOf("://") + "://".length());
    }

    public static List<String> toAddresses(Collection<String> urls) {
        return urls.stream().map(PeerUrls::toAddress).toList();
    }

    /** Returns the URL of a valid address, unless it would be reached in plaintext by accident. */
    public String toUrl(String setting, String address) {
        String url = (tls ? "https://" : "http://") + address;
        if (!tls && !plaintextAllowed && !LOOPBACK.matcher(parse(url).host()).matches()) {
            throw new IllegalArgumentException(
                    ("%s %s is not on the loopback interface, so the builder needs tls(…), or"
                                    + " plaintext() on a network where every host may read and"
                                    + " change the data")
                            .formatted(setting, address));
        }
        return url;
    }

    public static Address parse(String url) {
        return Objects.requireNonNull(Address.of(url), url);
    }
}
