package io.epona.perf.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A distribution of body sizes: one size ({@code 1024}), a uniform range ({@code 100-2000}), or weighted sizes and
 * ranges ({@code 200:90,64k:10}).
 */
public final class MessageSizeDistribution {
    /** The minimum body size, which leaves room for the verification stamp. */
    public static final int MINIMUM = 40;

    private static final int MAXIMUM = 1 << 30;
    private static final int KIBI = 1024;

    private final String text;
    private final List<Share> shares;
    private final int totalWeight;

    private record Share(int least, int most, int weight) {
        int next(Random random) {
            return least == most ? least : least + random.nextInt(most - least + 1);
        }
    }

    private MessageSizeDistribution(String text, List<Share> shares) {
        this.text = text;
        this.shares = shares;
        totalWeight = shares.stream().mapToInt(Share::weight).sum();
    }

    /** @throws IllegalArgumentException if the text is malformed or a size is out of range */
    public static MessageSizeDistribution parse(String text) {
        List<Share> shares = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            String[] weighted = part.split(":", 2);
            String[] range = weighted[0].split("-", 2);
            int least = length(range[0]);
            int most = range.length == 1 ? least : length(range[1]);
            int weight = weighted.length == 1 ? 1 : number(weighted[1]);
            OptionRangeCheck.require("size", least, MINIMUM, MAXIMUM);
            OptionRangeCheck.require("size", most, least, MAXIMUM);
            OptionRangeCheck.require("weight of size", weight, 1, 1_000_000);
            shares.add(new Share(least, most, weight));
        }
        return new MessageSizeDistribution(text, List.copyOf(shares));
    }

    /** Draws the size of the next body. */
    public int next(Random random) {
        if (totalWeight == 1) {
            return shares.getFirst().next(random);
        }
        int left = random.nextInt(totalWeight);
        for (Share share : shares) {
            left -= share.weight();
            if (left < 0) {
                return share.next(random);
            }
        }
        throw new AssertionError("weights do not add up: sizes=" + text);
    }

    /** The smallest possible body size. */
    public int smallest() {
        return shares.stream().mapToInt(Share::least).min().orElseThrow();
    }

    /** The largest possible body size. */
    public int largest() {
        return shares.stream().mapToInt(Share::most).max().orElseThrow();
    }

    /** The text that this distribution was parsed from. */
    public String text() {
        return text;
    }

    @Override
    public String toString() {
        return text;
    }

    private static int length(String word) {
        return word.endsWith("k")
                ? Math.multiplyExact(number(word.substring(0, word.length() - 1)), KIBI)
                : number(word);
    }

    private static int number(String word) {
        try {
            return Integer.parseInt(word);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not a size, range or weight: size=" + word + " examples=100,64k", e);
        }
    }
}
