use std::collections::BTreeMap;

/// Any JSON value.
pub type Json = serde_json::Value;

/// A JSON object.
pub type Object = serde_json::Map<String, Json>;

/// Conversion to and from JSON. Unknown fields are ignored, because newer agents may send more than this kit supports.
pub trait Form: Sized {
    fn read(json: &Json) -> Self;

    /// Returns `None` for a field that is omitted.
    fn write(&self) -> Option<Json>;
}

macro_rules! forms {
    ($($type:ty: $read:expr,)*) => { $(impl Form for $type {
        fn read(json: &Json) -> Self {
            $read(json).unwrap_or_default()
        }
        fn write(&self) -> Option<Json> {
            Some(self.clone().into())
        }
    })* };
}
forms! {
    String: |json: &Json| json.as_str().map(String::from),
    i64: Json::as_i64,
    bool: Json::as_bool,
    Json: |json: &Json| Some(json.clone()),
    Object: |json: &Json| json.as_object().cloned(),
}

impl<T: Form> Form for Option<T> {
    fn read(json: &Json) -> Self {
        (!json.is_null()).then(|| T::read(json))
    }
    fn write(&self) -> Option<Json> {
        self.as_ref().and_then(T::write)
    }
}

impl<T: Form> Form for Vec<T> {
    fn read(json: &Json) -> Self {
        json.as_array().into_iter().flatten().map(T::read).collect()
    }
    fn write(&self) -> Option<Json> {
        Some(self.iter().filter_map(T::write).collect())
    }
}

impl<T: Form> Form for BTreeMap<String, T> {
    fn read(json: &Json) -> Self {
        json.as_object().into_iter().flatten().map(|(key, value)| (key.clone(), T::read(value))).collect()
    }
    fn write(&self) -> Option<Json> {
        Some(self.iter().filter_map(|(key, value)| Some((key.clone(), value.write()?))).collect())
    }
}

/// Declares a struct whose fields have explicit JSON key names.
macro_rules! messages {
    ($(#[$about:meta])* $name:ident { $($(#[$said:meta])* $key:literal $field:ident: $type:ty,)* }) => {
        $(#[$about])*
        #[derive(Clone, Debug, Default)]
        pub struct $name { $($(#[$said])* pub $field: $type,)* }

        impl Form for $name {
            fn read(json: &Json) -> Self {
                $name { $($field: Form::read(&json[$key]),)* }
            }
            fn write(&self) -> Option<Json> {
                let parts = [$(($key, self.$field.write()),)*];
                Some(parts.into_iter().filter_map(|(key, value)| Some((key.to_string(), value?))).collect())
            }
        }
    };
}
pub(super) use messages;
