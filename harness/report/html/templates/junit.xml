{{!define suite}}
<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="ordeal.{{suite}}" tests="{{tests}}" failures="{{failures}}" errors="{{errors}}" skipped="{{skipped}}" time="{{time}}" timestamp="{{timestamp}}">
  <properties>{{#properties}}<property name="{{name}}" value="{{value}}"/>{{/properties}}</properties>
  {{#cases}}
  <testcase classname="ordeal.{{suite}}" name="{{name}}" time="{{time}}">
    <{{element}}{{#type}} type="{{.}}"{{/type}}{{#message}} message="{{.}}"{{/message}}>{{text}}</{{element}}>
  </testcase>
  {{/cases}}
</testsuite>
