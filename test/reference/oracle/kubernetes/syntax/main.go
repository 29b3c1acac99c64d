// Command syntax parses strings with the Go functions that Kubernetes uses for them. Each input line has the name of a
// mechanism and a string, as JSON. Each output line has the answer.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"net/netip"
	"net/url"
	"os"
	"sort"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
)

var mechanisms = map[string]func(string) []any{
	"go-urls":      answerURL,
	"go-times":     answerTime,
	"go-durations": answerDuration,
	"go-numbers":   answerNumber,
	"go-addresses": answerAddress,
	"go-zones":     answerZone,
	"go-schedules": answerSchedule,
	"go-emails":    func(text string) []any { return []any{strfmt.IsEmail(text)} },
	"go-formats":   answerFormats,
}

const refused = "refused"

// or returns the value, or "refused" if there is an error.
func or(value any, err error) any {
	if err != nil {
		return refused
	}
	return value
}

// message returns the text of an error, except where Troupe words it differently: for invalid UTF-8 and IP literals.
func message(text string, err error) string {
	if utf8.RuneCountInString(text) != len(text) || strings.Contains(err.Error(), "ParseAddr") {
		return refused
	}
	return err.Error()
}

// valid replaces each run of invalid UTF-8 and of replacement characters by one question mark.
func valid(text string) string {
	return strings.ToValidUTF8(strings.ReplaceAll(text, "\ufffd", "\xff"), "?")
}

func answerURL(text string) []any {
	var request any = true
	if _, err := url.ParseRequestURI(text); err != nil {
		request = message(text, err)
	}
	u, err := url.Parse(text)
	if err != nil {
		return []any{request, message(text, err)}
	}
	pairs := []string{}
	for key, values := range u.Query() {
		for _, value := range values {
			pairs = append(pairs, fmt.Sprintf("%x=%x", valid(key), valid(value)))
		}
	}
	sort.Strings(pairs)
	return []any{request, u.Scheme, u.User != nil, u.User.String(), valid(u.Host), valid(u.Hostname()), u.Port(),
		u.EscapedPath(), u.RawQuery, valid(u.Fragment), u.String(), strings.Join(pairs, "&")}
}

func instant(at time.Time) string {
	_, offset := at.Zone()
	return fmt.Sprint(at.Unix(), at.Nanosecond(), offset)
}

func answerTime(text string) (answers []any) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05.000000Z07:00"} {
		if at, err := time.Parse(layout, text); err != nil {
			answers = append(answers, message(text, err))
		} else {
			answers = append(answers, instant(at))
		}
	}
	at, err := strfmt.ParseDateTime(text)
	return append(answers, or(instant(time.Time(at)), err), strfmt.IsDate(text), strfmt.IsDateTime(text))
}

func answerDuration(text string) []any {
	long, longErr := strfmt.ParseDuration(text)
	short, err := time.ParseDuration(text)
	if err != nil {
		return []any{message(text, err), or(int64(long), longErr)}
	}
	return []any{int64(short), or(int64(long), longErr)}
}

func answerNumber(text string) []any {
	float, err := strconv.ParseFloat(text, 64)
	bits := fmt.Sprintf("%016x", math.Float64bits(float))
	if math.IsNaN(float) {
		bits = "NaN"
	}
	return []any{or(strconv.ParseInt(text, 10, 64)), or(strconv.ParseUint(text, 10, 64)), or(bits, err),
		fmt.Sprintf("%x", strings.TrimSpace(text))}
}

func details(errors field.ErrorList) string {
	var all []string
	for _, one := range errors {
		all = append(all, one.Detail)
	}
	return strings.Join(all, ";")
}

func answerAddress(text string) []any {
	address, addressErr := netip.ParseAddr(text)
	prefix, prefixErr := netip.ParsePrefix(text)
	path := field.NewPath("ip")
	return []any{
		// The conditions of isIP and isCIDR in Kubernetes' CEL library.
		addressErr == nil && address.Zone() == "" && !address.Is4In6(),
		prefixErr == nil && !prefix.Addr().Is4In6(),
		details(validation.IsValidIPForLegacyField(path, text, true, nil)),
		details(validation.IsValidIP(path, text)),
		details(validation.IsValidCIDRForLegacyField(path, text, true, nil)),
		details(validation.IsValidCIDR(path, text)),
		len(validation.IsValidInterfaceAddress(path, text)) == 0,
		strfmt.Default.Validates("ipv4", text),
		strfmt.Default.Validates("ipv6", text),
		strfmt.Default.Validates("cidr", text),
	}
}

// answerZone asks only about past years, on which versions of the time zone database agree.
func answerZone(text string) (answers []any) {
	location, err := time.LoadLocation(text)
	if err != nil {
		return []any{refused}
	}
	for _, month := range []time.Month{time.January, time.July} {
		_, offset := time.Date(2022, month, 15, 12, 0, 0, 0, time.UTC).In(location).Zone()
		answers = append(answers, offset)
	}
	return answers
}

func answerSchedule(text string) []any {
	schedule, err := cron.ParseStandard(text)
	if err != nil {
		return []any{message(text, err)}
	}
	next := schedule.Next(time.Date(2022, time.January, 15, 12, 0, 0, 0, time.UTC))
	if next.IsZero() {
		return []any{"never"}
	}
	return []any{next.Unix()}
}

func answerFormats(text string) (answers []any) {
	for _, format := range strings.Fields("hostname mac uuid uuid4 isbn10 isbn13 creditcard ssn hexcolor rgbcolor byte") {
		answers = append(answers, strfmt.Default.Validates(format, text))
	}
	return answers
}

func main() {
	time.Local = time.UTC // As in the images of Kubernetes' control plane.
	input := bufio.NewScanner(os.Stdin)
	output := bufio.NewWriter(os.Stdout)
	defer output.Flush()
	for input.Scan() {
		var asked struct{ Mechanism, Question string }
		if err := json.Unmarshal(input.Bytes(), &asked); err != nil {
			panic(err)
		}
		var parts []string
		for _, part := range mechanisms[asked.Mechanism](asked.Question) {
			parts = append(parts, fmt.Sprint(part))
		}
		if err := json.NewEncoder(output).Encode(strings.Join(parts, " | ")); err != nil {
			panic(err)
		}
	}
}
