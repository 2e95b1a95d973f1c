package io.jangada.server.config;

import io.jangada.transport.Address;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A listen or advertise URL of a member, in a form that {@link Address#ofListener} accepts.
 *
 * @param text as the user wrote it, because member IDs are derived from it; as in etcd, the scheme
 *     is in lower case
 * @param address unresolved; in a listen URL, port 0 means any free port
 */
public record MemberUrl(String text, Address address) {

    /** Parses a comma-separated list, and sorts it by text as etcd does. */
    public static List<MemberUrl> parseList(String flag, String texts) throws StartupException {
        List<MemberUrl> urls = new ArrayList<>();
        for (String text : texts.split(",", -1)) {
            urls.add(parse(flag, text.strip()));
        }
        urls.sort(Comparator.comparing(MemberUrl::text));
        return List.copyOf(urls);
    }

    private static MemberUrl parse(String flag, String text) throws StartupException {
        Address address = Address.ofListener(text);
        if (address == null) {
            throw malformed(flag, text);
        }
        int colon = text.indexOf(':');
        return new MemberUrl(
                text.substring(0, colon).toLowerCase(Locale.ROOT) + text.substring(colon), address);
    }

    /** Whether the scheme is https or unixs. */
    public boolean isTls() {
        return address.tls();
    }

    /** See {@link Address#host}. */
    String host() {
        return address.host();
    }

    private static StartupException malformed(String flag, String text) {
        String forms =
                text.startsWith("unix")
                        ? "unix://name:port or unix:///path/to/socket"
                        : "http://host:port or https://host:port";
        return new StartupException("--" + flag + ": \"" + text + "\" is not of the form " + forms);
    }

    /** Returns the address to bind: looks up the host, or removes a stale socket file. */
    public Address prepareToListen(String flag) throws StartupException {
        String path = address.socketPath();
        if (path != null) {
            SocketFiles.removeStale(flag, path);
            return address;
        }
        Address resolved = address.resolved();
        if (resolved.socket().isUnresolved()) {
            throw new StartupException(
                    "--" + flag + ": the host of " + text + " cannot be resolved");
        }
        return resolved;
    }

    /** Resolves the URLs to the addresses that their hosts have now. */
    static Set<Address> resolveAll(List<MemberUrl> urls) {
        return urls.stream().map(url -> url.address.resolved()).collect(Collectors.toSet());
    }

    public static List<String> texts(List<MemberUrl> urls) {
        return urls.stream().map(MemberUrl::text).toList();
    }

    /** Joins the URLs with commas, as on the command line. */
    public static String join(List<MemberUrl> urls) {
        return String.join(",", texts(urls));
    }

    @Override
    public String toString() {
        return text;
    }
}
